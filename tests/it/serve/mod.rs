//! End-to-end tests of `hashslot serve --redis` with the real binary, sockets and files.

mod clients;
mod control;
mod faults;
mod live;
mod nodes;
mod record;
mod safety;
mod secret;
