//! From the time when the Docker backend had a signal handler of its own.

use hashslot_host::signals::{self, SecondCtrlC, Signal, Token};

/// Leaves the first Ctrl-C to the caller, which must then drop its clusters promptly.
pub fn leave_first_interrupt() {
    // If no handler can be installed, Ctrl-C ends the process, and `hashslot clean` has to tidy up.
    let _ = signals::cancel_on(&[Signal::Interrupt], &Token::default(), SecondCtrlC::Exits);
}
