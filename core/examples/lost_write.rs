//! Loses an acknowledged write: an isolated master accepts it, and is then replaced.

use hashslot_core::{Error, Session, Setup};

const STEPS: [&str; 8] = [
    "7001> SET user:1 old",
    "$ run 1s",
    "$ partition 7001 | 7000 7002 7003 7004 7005",
    "7001> SET user:1 new",
    "$ run until 7004 is master",
    "$ heal",
    "$ run 30s",
    "7004> GET user:1",
];

fn main() -> Result<(), Error> {
    let mut session = Session::start(Setup::default())?;
    for step in STEPS {
        println!("{step}");
        for line in session.execute(step)?.lines() {
            println!("{line}");
        }
    }
    Ok(())
}
