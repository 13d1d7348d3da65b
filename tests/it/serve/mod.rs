//! `hashslot serve --redis` as real clients meet it: with the binary, real sockets and real files.

mod control;
mod faults;
mod live;
mod nodes;
mod record;
mod safety;
mod secret;
