//! The port allocator of all tests: consecutive free ports, with their bus ports.
//!
//! The ports lie below the kernel's ephemeral range, so no outgoing connection takes one, and above
//! 16383, so a port in a transcript cannot be mistaken for a slot. A process claims a range by
//! listening on its last port, which keeps other test processes out of it.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::{Mutex, PoisonError};

const FIRST: u16 = 17_100;
const STRIDE: u16 = 20;
const RANGES: u16 = 280;
/// A process keeps its latest claims; far fewer are in use at one time.
const CLAIMS_KEPT: usize = 100;
pub const BUS_PORT_OFFSET: u16 = 10_000;

struct Claims {
    next: u16,
    held: VecDeque<TcpListener>,
}

/// The first of `count` consecutive free ports.
pub fn take(count: u16) -> u16 {
    static CLAIMS: Mutex<Claims> = Mutex::new(Claims { next: 0, held: VecDeque::new() });
    assert!(count < STRIDE, "a range has {} ports", STRIDE - 1);
    let mut claims = CLAIMS.lock().unwrap_or_else(PoisonError::into_inner);
    for _ in 0..RANGES {
        let first = FIRST + claims.next * STRIDE;
        claims.next = (claims.next + 1) % RANGES;
        let Ok(claim) = TcpListener::bind((Ipv4Addr::LOCALHOST, first + STRIDE - 1)) else {
            continue;
        };
        if (first..first + count).all(|port| is_free(port) && is_free(port + BUS_PORT_OFFSET)) {
            if claims.held.len() == CLAIMS_KEPT {
                claims.held.pop_front();
            }
            claims.held.push_back(claim);
            return first;
        }
    }
    panic!("no {count} consecutive ports are free between {FIRST} and {}", FIRST + RANGES * STRIDE)
}

/// Probes by connecting: a child that another thread is just starting would inherit a listener, and
/// keep the port busy for a moment.
fn is_free(port: u16) -> bool {
    TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_err()
}
