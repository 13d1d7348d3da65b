//! `make bench`: see `hashslot_tests::bench`.

use std::env;
use std::io;

use hashslot_tests::bench;

#[tokio::main(flavor = "current_thread")]
async fn main() -> io::Result<()> {
    bench::run(&env::args().skip(1).collect::<Vec<_>>()).await
}
