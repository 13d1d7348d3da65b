//! The words in which a node says what it believes, in its bubble and in the text alternative.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::{Design, Designs};
use hashslot_view::scene::things::{Belief, KeyWay};

use crate::rows::Tone;

/// What a node says.
pub struct Words {
    pub head: Message,
    /// The reason or the consequence, for a second line.
    pub detail: Option<Message>,
    /// Replaces both lines where there is no room for them.
    pub short: Message,
    pub tone: Tone,
    /// The share of a timer that has passed.
    pub timer: Option<f64>,
}

impl Words {
    fn new(tone: Tone, head: Message) -> Words {
        Words { short: head.clone(), head, detail: None, tone, timer: None }
    }

    fn or(self, short: Message) -> Words {
        Words { short, ..self }
    }

    fn then(self, detail: Message) -> Words {
        Words { detail: Some(detail), ..self }
    }

    fn timed(self, passed: u64, whole: u64) -> Words {
        Words { timer: Some((passed as f64 / whole.max(1) as f64).min(1.0)), ..self }
    }

    /// The answer of the node that the shop asks for the lesson's key.
    pub(crate) fn of_way(way: &KeyWay) -> Words {
        let key = &way.key;
        match way.is_found {
            true => Words::new(Tone::Good, message!("I have {key}", key)),
            false => Words::new(Tone::Bad, message!("I have no {key}", key)),
        }
    }

    /// The words name no mechanism that `designs` lack.
    pub fn of(belief: Belief, designs: Designs) -> Words {
        match belief {
            Belief::Waits { peer, waited, timeout } => {
                let node = Arg::Node(peer);
                Words::new(Tone::Warn, message!("{node} is silent", node))
                    .or(message!("{node}?", node))
                    .then(message!(
                        "for {waited} of {timeout}",
                        waited = crate::duration(waited.min(timeout)),
                        timeout = crate::duration(timeout)
                    ))
                    .timed(waited.millis(), timeout.millis())
            }
            Belief::Suspects { peer, agreeing, masters } => {
                suspicion(Arg::Node(peer), (agreeing, masters), designs)
            }
            Belief::HasFailed { peer } => failure(Arg::Node(peer), designs),
            Belief::Hears { peer } => {
                Words::new(Tone::Good, message!("I still hear {node}", node = Arg::Node(peer)))
                    .or(message!("I hear {node}", node = Arg::Node(peer)))
            }
            Belief::Misses { count } => silence(count, designs),
            Belief::IsInMinority => Words::new(Tone::Bad, message!("I hear no majority"))
                .then(message!("so I stop selling"))
                .or(message!("I stop")),

            Belief::AwaitsTurn { rank, left } => {
                // The longest wait of a rank: half a second, a random half, and one per rank.
                let longest = 1_000 * (rank + 1);
                let words = match rank {
                    0 => Words::new(Tone::Own, message!("I will ask for votes"))
                        .or(message!("I will ask")),
                    _ => Words::new(Tone::Plain, message!("My copy is older"))
                        .then(message!("so I wait longer"))
                        .or(message!("I wait")),
                };
                words.timed(longest.saturating_sub(left.millis()), longest)
            }
            Belief::AsksForVotes => Words::new(Tone::Own, message!("Vote for me?")),
            Belief::CannotAsk { voter } => {
                Words::new(Tone::Bad, message!("I cannot ask {node}", node = Arg::Node(voter)))
                    .or(message!("Stuck"))
            }
            Belief::WasNotElected => {
                Words::new(Tone::Bad, message!("Too few votes")).or(message!("Not elected"))
            }
            Belief::IsTooOld => Words::new(Tone::Bad, message!("My copy is too old")),
            Belief::WasElected => {
                Words::new(Tone::Good, message!("I was elected")).or(message!("Elected"))
            }
            Belief::TookOver => {
                Words::new(Tone::Bad, message!("I took over")).then(message!("and asked nobody"))
            }
            Belief::Voted { candidate } => {
                Words::new(Tone::Own, message!("I voted for {node}", node = Arg::Node(candidate)))
                    .or(message!("I voted"))
            }
            Belief::Refused { candidate } => {
                let node = Arg::Node(candidate);
                Words::new(Tone::Warn, message!("No vote for {node}", node))
                    .then(message!("I have just voted"))
                    .or(message!("not {node}", node))
            }

            Belief::SteppedDown { winner } => {
                let reason = match designs.has(Design::LastClaimWins) {
                    true => message!("its claim came last"),
                    false => message!("its claim is newer"),
                };
                Words::new(Tone::Plain, message!("I follow {node}", node = Arg::Node(winner)))
                    .then(reason)
                    .or(message!("I gave way"))
            }
            Belief::Overwritten { master } => {
                Words::new(Tone::Bad, message!("I threw my keys away"))
                    .then(message!("and copied those of {node}", node = Arg::Node(master)))
                    .or(message!("Keys replaced"))
            }
            Belief::LacksOwner { unheard: Some(owner) } => {
                Words::new(Tone::Bad, message!("No ping from {node}", node = Arg::Node(owner)))
                    .then(message!("so I lack its slots"))
                    .or(message!("slots missing"))
            }
            Belief::LacksOwner { unheard: None } => {
                Words::new(Tone::Bad, message!("My map has a gap"))
                    .then(message!("so I refuse all keys"))
                    .or(message!("slots missing"))
            }
            Belief::Learned { peer, source } => {
                let (node, source) = (Arg::Node(peer), Arg::Node(source));
                Words::new(Tone::Good, message!("{source} told me of {node}", source, node))
                    .or(message!("new: {node}", node))
            }
        }
    }
}

fn suspicion(node: Arg, (agreeing, masters): (u64, u64), designs: Designs) -> Words {
    let words =
        Words::new(Tone::Warn, message!("{node} may be dead", node)).or(message!("{node}?", node));
    let has_no_count = designs.has(Design::DecidesAlone) || designs.has(Design::CountsTheLiving);
    if has_no_count || agreeing == 0 {
        return words;
    }
    words.then(plural!(
        agreeing,
        "{count} of {masters} masters says so",
        "{count} of {masters} masters say so",
        masters
    ))
}

fn failure(node: Arg, designs: Designs) -> Words {
    let words = Words::new(Tone::Bad, message!("{node} has failed", node))
        .or(message!("{node} failed", node));
    match designs {
        _ if designs.has(Design::DecidesAlone) => words,
        _ if designs.has(Design::OneWitness) => words.then(message!("one master says so")),
        _ if designs.has(Design::CountsTheLiving) => words.then(message!("all that answer agree")),
        _ if designs.has(Design::AllWitnesses) => words.then(message!("all others agree")),
        _ => words.then(message!("most masters agree")),
    }
}

fn silence(count: usize, designs: Designs) -> Words {
    let head = plural!(count, "{count} master is silent", "{count} masters are silent");
    let words = Words::new(Tone::Warn, head).or(message!("{count} are silent", count));
    match designs {
        _ if designs.has(Design::CountsTheLiving) => words.then(message!("so they do not count")),
        _ if designs.has(Design::MinorityServes) => words.then(message!("but I keep selling")),
        _ => words,
    }
}
