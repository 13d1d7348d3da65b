//! The word lists of the tokenizer and of queries.

/// Words that say nothing about the topic, separated by spaces.
pub const STOP_WORDS: &str = "\
    a about actually am an and any are aren as at be been but by can could d did didn do does \
    doesn don exactly explain for from get gets getting got had has have how i if in into is isn \
    it its just ll m me my of on or our please re really s should so t than that the their them \
    then there these they this to us ve vs was want we were what when where which who why will \
    with won would you your";

/// Groups of words that are searched as one. The first word of a group stands for the others.
pub const SYNONYMS: &[&str] = &[
    "16384 16k",
    "big large huge giant",
    "choose chosen pick",
    "client driver library app application",
    "create setup build",
    "database db",
    "dies die died dead dying crash",
    "docker container",
    "expire ttl expiry",
    "kubernetes k8s",
    "lose lost loss disappear vanish",
    "machine host vm",
    "master primary",
    "maximum max",
    "memory ram",
    "minimum min fewest",
    "node instance",
    "replica slave secondary standby",
    "reshard rebalance",
    "resync sync resynchronization synchronization resynchronisation synchronisation",
    "six 6",
    "talk communicate",
    "three 3",
    "two 2",
    "uneven unbalanced imbalance skew",
];

/// The Chinese terms of one character: slot, key and lock.
pub const IDEOGRAPH_WORDS: &str = "槽键锁";
