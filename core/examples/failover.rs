//! Kills a master, and prints how the cluster replaces it.

use hashslot_core::{Error, EventKind, Fact, Names, Session, Setup, sentence_of};

fn main() -> Result<(), Error> {
    let setup = Setup::default().with_setting("cluster-node-timeout", "2000")?;
    let mut session = Session::start(setup)?;
    let (killed_at, first_event) = (session.now(), session.position());

    session.execute("$ kill 7001")?;
    session.execute("$ run until 7004 is master")?;

    let names = Names::of(session.world());
    for event in session.trace().from(first_event) {
        let EventKind::Fact(fact) = &event.kind else { continue };
        if let Fact::PfailSet { .. }
        | Fact::FailSet { .. }
        | Fact::VoteGranted { .. }
        | Fact::BecameMaster { .. } = **fact
        {
            let elapsed_ms = event.at.since(killed_at).millis();
            println!("{elapsed_ms:>5} ms  {}", sentence_of(event, &names).english());
        }
    }
    Ok(())
}
