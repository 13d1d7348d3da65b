//! Tests of the program that need nothing else. Cargo builds the program for them.

mod command;
mod serve;
