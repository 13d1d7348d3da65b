//! The per-client output queue between the world and the socket.
//!
//! The hub enqueues output and the client's task drains it. The task is woken only if it is asleep:
//! output that arrives while it runs is seen before it sleeps again.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::io::IoSlice;
use std::task::Waker;

use bytes::{Buf, Bytes};

use super::limits::PEER_OUTPUT_BYTES_MAX;

/// Maximum number of chunks in one vectored write.
const SLICES: usize = 64;

/// The state of a client's simulated connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConnState {
    Opening,
    Up,
    Refused,
    /// The node closed the connection. Queued output is still sent.
    Closed,
    /// The client exceeded a buffer limit and is disconnected.
    Overflown,
}

/// Whether the socket is being read (input backpressure).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadState {
    Freely,
    /// Reading is suspended, because much earlier input is still in flight.
    Held,
}

/// The output queue and connection state of one client.
#[derive(Debug)]
pub struct Mailbox {
    state: Cell<ConnState>,
    reading: Cell<ReadState>,
    queue: RefCell<VecDeque<Bytes>>,
    bytes: Cell<usize>,
    waker: RefCell<Option<Waker>>,
    is_awake: Cell<bool>,
}

impl Mailbox {
    pub fn new() -> Mailbox {
        Mailbox {
            state: Cell::new(ConnState::Opening),
            reading: Cell::new(ReadState::Freely),
            queue: RefCell::default(),
            bytes: Cell::new(0),
            waker: RefCell::default(),
            is_awake: Cell::new(false),
        }
    }

    pub fn state(&self) -> ConnState {
        self.state.get()
    }

    pub fn set_state(&self, state: ConnState) {
        self.state.set(state);
        self.wake();
    }

    pub fn reading(&self) -> ReadState {
        self.reading.get()
    }

    pub fn set_reading(&self, reading: ReadState) {
        self.reading.set(reading);
        self.wake();
    }

    /// Returns the number of queued bytes.
    pub fn bytes(&self) -> usize {
        self.bytes.get()
    }

    /// Queues a chunk. If that would exceed the client's output limit, discards the queue and marks
    /// the connection for closing.
    pub fn put(&self, chunk: Bytes) {
        let bytes = self.bytes.get() + chunk.len();
        if bytes > PEER_OUTPUT_BYTES_MAX {
            self.overflow();
            return;
        }
        self.bytes.set(bytes);
        self.queue.borrow_mut().push_back(chunk);
        self.wake();
    }

    /// Discards the queued output and marks the connection for closing.
    pub fn overflow(&self) {
        self.queue.borrow_mut().clear();
        self.bytes.set(0);
        self.set_state(ConnState::Overflown);
    }

    /// Writes queued output with one vectored call to `socket`. Returns the number of bytes
    /// written.
    pub fn write(
        &self,
        mut socket: impl FnMut(&[IoSlice<'_>]) -> std::io::Result<usize>,
    ) -> std::io::Result<usize> {
        let mut queue = self.queue.borrow_mut();
        if queue.len() == 1 {
            return self.write_one(&mut queue, socket);
        }
        let mut slices = [IoSlice::new(&[]); SLICES];
        let mut count = 0;
        for (slice, chunk) in slices.iter_mut().zip(queue.iter()) {
            *slice = IoSlice::new(chunk);
            count += 1;
        }
        let taken = socket(&slices[..count])?;
        self.bytes.set(self.bytes.get() - taken);
        let mut left = taken;
        while left > 0
            && let Some(chunk) = queue.front_mut()
        {
            let gone = left.min(chunk.len());
            left -= gone;
            chunk.advance(gone);
            if chunk.is_empty() {
                queue.pop_front();
            }
        }
        Ok(taken)
    }

    /// The fast path of `write`, for a single queued chunk.
    fn write_one(
        &self,
        queue: &mut VecDeque<Bytes>,
        mut socket: impl FnMut(&[IoSlice<'_>]) -> std::io::Result<usize>,
    ) -> std::io::Result<usize> {
        let Some(chunk) = queue.front_mut() else { return Ok(0) };
        let taken = socket(&[IoSlice::new(chunk)])?;
        self.bytes.set(self.bytes.get() - taken);
        match taken == chunk.len() {
            true => drop(queue.pop_front()),
            false => chunk.advance(taken),
        }
        Ok(taken)
    }

    /// Marks the client's task as running, and stores its waker.
    pub fn awake(&self, waker: &Waker) {
        self.is_awake.set(true);
        let mut known = self.waker.borrow_mut();
        if !known.as_ref().is_some_and(|known| known.will_wake(waker)) {
            *known = Some(waker.clone());
        }
    }

    /// Marks the client's task as asleep, so that new output wakes it.
    pub fn asleep(&self) {
        self.is_awake.set(false);
    }

    pub fn wake(&self) {
        if !self.is_awake.get()
            && let Some(waker) = &*self.waker.borrow()
        {
            waker.wake_by_ref();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_leave_in_order_however_little_the_socket_takes() {
        let mailbox = Mailbox::new();
        for chunk in ["one", "two", "three"] {
            mailbox.put(Bytes::from_static(chunk.as_bytes()));
        }
        let mut left = Vec::new();
        while mailbox.bytes() > 0 {
            let take_four = |slices: &[IoSlice<'_>]| {
                let all: Vec<u8> = slices.iter().flat_map(|slice| slice.iter().copied()).collect();
                let taken = all.len().min(4);
                left.extend_from_slice(&all[..taken]);
                Ok(taken)
            };
            mailbox.write(take_four).unwrap();
        }
        assert_eq!(left, b"onetwothree");
    }

    #[test]
    fn a_slow_reader_is_disconnected() {
        let mailbox = Mailbox::new();
        let chunk = Bytes::from(vec![0; PEER_OUTPUT_BYTES_MAX / 2]);
        mailbox.put(chunk.clone());
        mailbox.put(chunk.clone());
        assert_ne!(mailbox.state(), ConnState::Overflown);
        mailbox.put(chunk);
        assert_eq!((mailbox.state(), mailbox.bytes()), (ConnState::Overflown, 0));
    }
}
