//! The commands that need the page embedded in the binary, tested without a browser.

mod budgets;
mod serve;
mod site;
