//! The prose of the lessons generated from search results.

use crate::Property;

/// The prose of a generated lesson. The page translates `title` and `about` as messages from a
/// table.
pub struct LessonText {
    /// The lesson's title.
    pub title: &'static str,
    /// The one-sentence summary for the front matter.
    pub about: &'static str,
    /// The false belief that the lesson corrects.
    pub misconception: &'static str,
    /// The explanation of the cause and of possible remedies.
    pub reason: &'static str,
}

impl LessonText {
    /// Returns the lesson text for a property.
    pub fn of(property: Property) -> &'static LessonText {
        match property {
            Property::LostInFailover => &LessonText {
                title: "A write gets lost in a failover",
                about: "A master answers OK and dies. Its replica takes over without the write.",
                misconception: "After the answer OK, a write is safe.",
                reason: "A master answers `OK` before its replicas have the write. If the master \
                         dies in this moment, the new master has never seen the write. The command \
                         `WAIT` makes such a loss less likely. The lesson \
                         [Replication](05-replication.md) explains it.",
            },
            Property::LostInMinority => &LessonText {
                title: "The old master still answers OK",
                about: "A node has lost its place as master, does not know it yet, and accepts \
                        writes.",
                misconception: "Only the real master answers OK.",
                reason: "A master that the others cannot reach keeps its role until it hears of \
                         its successor, or until it has missed the majority for the node timeout. \
                         Nobody keeps what it accepts in this time. The lesson [Split \
                         brain](12-split-brain.md) shows settings that help.",
            },
            Property::EmptyMaster => &LessonText {
                title: "An empty master deletes the copies",
                about: "A master restarts without its data before anybody misses it.",
                misconception: "A replica is a backup.",
                reason: "A replica copies its master, whatever the master has. If a master \
                         restarts without its keys before the others start an election, its \
                         replicas delete their keys, too. The lesson [Restart and \
                         persistence](14-restart-and-persistence.md) explains what to do.",
            },
            Property::TwoMasters => &LessonText {
                title: "Two masters serve one slot",
                about: "A replica has become master, and the old master does not know it yet.",
                misconception: "Each slot has exactly one master at any time.",
                reason: "No node can tell all others at the same moment that it is the new master. \
                         Until the old master hears of it, both answer for the slot. The greater \
                         config epoch wins, and the other node becomes a replica. The lesson \
                         [Split brain](12-split-brain.md) explains it.",
            },
            Property::StaleRead => &LessonText {
                title: "A client reads an old value",
                about: "A write was acknowledged, and a later read does not see it.",
                misconception: "A read always returns the newest acknowledged write.",
                reason: "The client asked a node that does not have the newest value of the key. \
                         This can be a master that has restarted without its data, or an old \
                         master that does not know its successor yet. The \
                         lesson [Split brain](12-split-brain.md) explains how long this can last.",
            },
            Property::LockHeldTwice => &LessonText {
                title: "Two programs have the same lock",
                about: "A lock gets lost in a failover, and a second program gets it.",
                misconception: "Only one program can have a lock at a time.",
                reason: "A lock is a key like any other. If the key gets lost in a failover, the \
                         first program does not notice it, and the new master gives the lock to \
                         the next program that asks. The lesson [Locks](19-locks.md) shows what \
                         protects your data then.",
            },
            Property::StaleReplica => &LessonText {
                title: "A replica answers with an old value",
                about: "The master has acknowledged a write, and its replica does not have it yet.",
                misconception: "A replica has the same data as its master.",
                reason: "After `READONLY`, a replica answers from its own copy. It does not ask \
                         its master first. Read from the master if you need your own writes. The \
                         lesson [Replication](05-replication.md) explains it.",
            },
            Property::Invariant => &LessonText {
                title: "A broken rule does harm",
                about: "Something happens that must never happen, because a rule is broken.",
                misconception: "The cluster would also work without this rule.",
                reason: "The line `broken-rule` at the top of this lesson breaks one rule on \
                         purpose. A real cluster keeps this rule. Delete the line, and the same \
                         steps do no harm.",
            },
            Property::Condition(_) => &LessonText {
                title: "A condition comes true",
                about: "A few steps lead to the state that you asked for.",
                misconception: "This cannot happen.",
                reason: "Without any one of these steps, the condition does not come true. Go back \
                         in time, and ask **Why?** at each mark of the timeline.",
            },
        }
    }
}
