//! `make clients`: see `hashslot_tests::client_matrix`.

use std::{env, io};

use hashslot_tests::client_matrix;

fn main() -> io::Result<()> {
    let args: Vec<String> = env::args().skip(1).collect();
    match &args[..] {
        [flag, port] if flag == "--write" => client_matrix::write_with_redis_rs(port),
        further => client_matrix::run(further),
    }
}
