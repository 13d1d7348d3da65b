//! The requests that the rest of the page makes to the terminal.

use std::cell::RefCell;
use std::rc::Rc;

use hashslot_lab::PlayedLine;
use hashslot_lesson::readable::Format;
use hashslot_lesson::workshop::Printout;

/// A request to the terminal.
#[derive(Clone, Debug, PartialEq)]
pub enum TerminalInput {
    /// Takes the focus, and connects to this node, if any.
    Connect(Option<u16>),
    /// Connects to this node, without taking the focus.
    Address(u16),
    /// Prints script lines that have run already, with their output.
    Echo(Vec<PlayedLine>),
    /// Prints output without a script line.
    Print(Vec<String>, Format),
    /// Begins a line with the key that was pressed while the terminal was closed.
    Begin(String),
    /// Adds a word to the line that is being typed.
    Insert(String),
    /// Prints the output of a workshop. A whole transcript replaces all that is there.
    Workshop { output: Vec<Printout>, is_whole: bool },
}

/// The requests that the terminal has not carried out yet.
///
/// Several can arrive between two renders. Clones share the pending requests, so that each is
/// carried out exactly once, whichever versions of the model are rendered.
#[derive(Clone, Default)]
pub struct TerminalQueue {
    pending: Rc<RefCell<Vec<TerminalInput>>>,
    /// Makes a queue unequal to its earlier clones, which causes a render.
    pushed: u64,
}

impl TerminalQueue {
    pub(super) fn push(&mut self, input: TerminalInput) {
        self.pending.borrow_mut().push(input);
        self.pushed += 1;
    }

    /// Removes the pending requests and returns them, oldest first.
    pub fn take(&self) -> Vec<TerminalInput> {
        self.pending.take()
    }
}

impl PartialEq for TerminalQueue {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.pending, &other.pending) && self.pushed == other.pushed
    }
}
