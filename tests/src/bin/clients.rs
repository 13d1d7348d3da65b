//! `make clients`: see `hashslot_tests::steady`.

use std::env;
use std::io;

use hashslot_tests::steady;

fn main() -> io::Result<()> {
    let args: Vec<String> = env::args().skip(1).collect();
    match &args[..] {
        [flag, port] if flag == "--write" => steady::write_with_redis_rs(port),
        further => steady::run(further),
    }
}
