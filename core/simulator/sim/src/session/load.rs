//! Incremental parsing and replay of a saved run.
//!
//! The text is untrusted, and recordings of real clients are long. The loader parses and replays a
//! batch of lines at a time and reports its progress, so that the caller can display it or cancel.
//! Malformed input is reported with line, column and a remedy. A recording whose writer was killed
//! lacks its last line, and is replayed as far as it goes.

use std::borrow::Cow;

use bytes::Bytes;
use hashslot_base::{ConnId, LineKind, SimDuration, Time, Word, split_words};

use super::script::Entry;
use super::text::{LoadError, TITLE, load_error};
use super::{Budget, Session, header};
use crate::step::{Port, Step};
use crate::{ExternalInput, Level};

/// The maximum number of lines in one batch. `BATCH_WAIT_MAX` bounds the batch's waiting time,
/// because the time limit is checked only between batches.
const BATCH_LINES_MAX: usize = 512;
const BATCH_WAIT_MAX: SimDuration = SimDuration::from_secs(600);

/// An incremental parser and player of a saved run.
pub struct Loader<'a> {
    session: Session,
    lines: Lines<'a>,
    reader: EntryParser,
    time_max: SimDuration,
}

/// The progress of a loader after one batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// This many bytes of input remain.
    Left(usize),
    /// The whole text has been replayed.
    Ended(Ending),
}

/// The result of comparing a replay with the digest in the saved run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Ending {
    /// The replay has the recorded digest.
    Same,
    /// The replay's digest differs from the recorded one, `said`.
    Differs { said: u64 },
    /// The final line with the digest is missing or truncated.
    Missing,
}

impl Ending {
    /// Returns a message for the user, unless the replay matched its digest.
    ///
    /// Every byte of every reply enters the digest. So a version with one more command replays a
    /// run that calls `COMMAND` to a different digest.
    pub fn remark(self) -> Option<String> {
        match self {
            Ending::Same => None,
            Ending::Differs { said: recorded } => Some(format!(
                "The file says {recorded:016x}: this version of hashslot plays the run \
                 differently, or the file was changed. The version that wrote it plays it as it \
                 was."
            )),
            Ending::Missing => Some(
                "The last line of the file is missing, perhaps because its writer was killed: it \
                 was played as far as it goes."
                    .to_owned(),
            ),
        }
    }
}

impl<'a> Loader<'a> {
    /// Parses the header and forms the cluster. `time_max` maps the node count to the simulated
    /// time limit, beyond which the run is rejected.
    pub fn new(
        text: &'a str,
        level: Level,
        budget: Budget,
        time_max: impl FnOnce(u64) -> SimDuration,
    ) -> Result<Loader<'a>, LoadError> {
        let mut lines = Lines { rest: text, line: 0 };
        if lines.next_typed() != TITLE {
            let help = format!("write: {TITLE}");
            return Err(load_error(1, 1, "this is not a saved run", help));
        }
        let mut setup = header::read_cluster((2, &lines.next_typed()))?;
        while lines.is_next("setting") {
            let line = lines.next_typed();
            header::read_setting(&mut setup.config, lines.line, &line)?;
        }
        let time_max = time_max(u64::from(setup.nodes()));
        let Some(session) = Session::try_with(setup, level, budget) else {
            let help = "a message must arrive within half of the node timeout".to_owned();
            return Err(load_error(2, 1, "this cluster does not form", help));
        };
        let origin = session.world().origin();
        let reader = EntryParser { origin, last: SimDuration::ZERO, next_conn: 0 };
        Ok(Loader { session, lines, reader, time_max })
    }

    /// The session as replayed so far.
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// Consumes the loader and returns the session as replayed so far.
    pub fn into_session(self) -> Session {
        self.session
    }

    /// Parses and replays the next batch of lines.
    pub fn play_some(&mut self) -> Result<Progress, LoadError> {
        let (mut script, mut waits) = (Vec::new(), SimDuration::ZERO);
        let progress = loop {
            let is_enough = script.len() >= BATCH_LINES_MAX || waits >= BATCH_WAIT_MAX;
            // A step must be in the same batch as a `break` that interrupts it.
            if is_enough && !self.lines.is_next("break") {
                break Progress::Left(self.lines.rest.len());
            }
            let is_torn = !self.lines.rest.contains('\n');
            let line = self.lines.next().unwrap_or("");
            let digest = line.strip_prefix("end ");
            if is_torn && digest.is_none_or(|digest| digest.len() < "digest=".len() + 16) {
                break Progress::Ended(Ending::Missing);
            }
            if let Some(digest) = digest {
                break Progress::Ended(self.read_end(digest)?);
            }
            let entry = self.entry(line)?;
            if let Entry::Step(step) = &entry {
                waits = waits + step.time_max();
            }
            script.push(entry);
        };
        self.replay(script)?;
        Ok(match progress {
            Progress::Ended(Ending::Differs { said: recorded })
                if recorded == self.session.digest() =>
            {
                Progress::Ended(Ending::Same)
            }
            progress => progress,
        })
    }

    /// The number of lines read so far.
    pub fn line(&self) -> usize {
        self.lines.line
    }

    /// Parses the recorded digest, which must be the last line.
    fn read_end(&self, text: &str) -> Result<Ending, LoadError> {
        let digits = text.strip_prefix("digest=").filter(|digits| digits.len() == 16);
        let recorded = digits.and_then(|digits| u64::from_str_radix(digits, 16).ok());
        let recorded = recorded.ok_or_else(|| {
            let help = "write: end digest= and 16 hex digits".to_owned();
            load_error(self.lines.line, 1 + "end ".len(), "this is not a digest", help)
        })?;
        if !self.lines.rest.trim().is_empty() {
            let help = "a run ends with its digest: remove what follows".to_owned();
            return Err(load_error(self.lines.line + 1, 1, "the run is over already", help));
        }
        Ok(Ending::Differs { said: recorded })
    }

    fn entry(&mut self, line: &str) -> Result<Entry, LoadError> {
        let entry = self.reader.entry(self.lines.line, line)?;
        let until = match &entry {
            Entry::Step(step) => self.session.ends_at().since(self.reader.origin) + step.time_max(),
            Entry::Outside(..) | Entry::Pass(_) | Entry::Break(_) => self.reader.last,
        };
        if until > self.time_max { Err(self.too_long()) } else { Ok(entry) }
    }

    fn replay(&mut self, script: Vec<Entry>) -> Result<(), LoadError> {
        self.session.branches[0].run_script(script);
        self.session.finish_recording();
        let is_long = self.session.world().elapsed() > self.time_max;
        if is_long { Err(self.too_long()) } else { Ok(()) }
    }

    fn too_long(&self) -> LoadError {
        let help = "it would take hours to play";
        load_error(self.lines.line, 1, "this run is too long", help.to_owned())
    }
}

impl Session {
    /// Parses and replays a saved or recorded run, tolerating a missing or different digest.
    pub fn open(text: &str) -> Result<(Session, Ending), LoadError> {
        let (level, budget) = (Level::Full, Budget::default());
        let mut loader = Loader::new(text, level, budget, Session::node_time_max)?;
        loop {
            if let Progress::Ended(ending) = loader.play_some()? {
                return Ok((loader.session, ending));
            }
        }
    }

    /// Parses and replays the output of [`Session::save`]. Fails unless the digest matches.
    pub fn load(text: &str) -> Result<Session, LoadError> {
        let (session, ending) = Session::open(text)?;
        let last = text.lines().count();
        match ending {
            Ending::Same => Ok(session),
            Ending::Differs { .. } => {
                let found = session.digest();
                let message = "this version plays the run differently";
                let help =
                    format!("here it ends with digest={found:016x}: use the version that saved it");
                Err(load_error(last, 1 + "end ".len(), message, help))
            }
            Ending::Missing => {
                let help = "write: end digest=...".to_owned();
                Err(load_error(last + 1, 1, "the last line is missing", help))
            }
        }
    }
}

/// A cursor over the lines of a text.
struct Lines<'a> {
    /// The unread text.
    rest: &'a str,
    /// The number of lines read.
    line: usize,
}

impl<'a> Lines<'a> {
    fn next(&mut self) -> Option<&'a str> {
        if self.rest.is_empty() {
            return None;
        }
        let (line, rest) = self.rest.split_once('\n').unwrap_or((self.rest, ""));
        self.rest = rest;
        self.line += 1;
        Some(line.trim_end())
    }

    /// Returns the next line with typed input normalised; empty at the end of the text.
    fn next_typed(&mut self) -> Cow<'a, str> {
        self.next().map_or(Cow::Borrowed(""), |line| LineKind::Verb.normalize(line))
    }

    /// Returns whether the next line begins with `word`.
    fn is_next(&self, word: &str) -> bool {
        let rest = self.rest.strip_prefix(word);
        rest.is_some_and(|rest| rest.starts_with(char::is_whitespace))
    }
}

/// A parser of script entries, which checks that their times never decrease.
struct EntryParser {
    origin: Time,
    last: SimDuration,
    /// The lowest connection ID not yet used.
    next_conn: u32,
}

impl EntryParser {
    fn entry(&mut self, number: usize, line: &str) -> Result<Entry, LoadError> {
        match line.split_once(char::is_whitespace) {
            Some(("until", time)) => Ok(Entry::Pass(self.time(number, 7, time.trim())?)),
            Some(("break", time)) => Ok(Entry::Break(self.time(number, 7, time.trim())?)),
            Some(("open" | "send" | "close", _)) => {
                self.external_entry(number, &LineKind::Call.normalize(line))
            }
            _ => Step::parse_recorded(line).map(|step| Entry::Step(Box::new(step))).map_err(
                |error| load_error(number, error.column, &error.message, error.help.clone()),
            ),
        }
    }

    /// Parses an `open`, `send` or `close` line of an external client.
    fn external_entry(&mut self, number: usize, line: &str) -> Result<Entry, LoadError> {
        let words = split_words(line).map_err(|error| {
            load_error(number, error.column, &error.to_string(), "close the quotes".to_owned())
        })?;
        let usage = || {
            "write: open TIME CONNECTION PORT [HOST], send TIME CONNECTION \"BYTES\", or close \
             TIME CONNECTION"
                .to_owned()
        };
        let fault = |word: &Word, message: &str| load_error(number, word.column, message, usage());
        let text = |word: &Word| String::from_utf8_lossy(&word.bytes).into_owned();
        let [verb, time, conn, rest @ ..] = words.as_slice() else {
            let end = line.chars().count() + 1;
            return Err(load_error(number, end, "the line ends too early", usage()));
        };
        let at = self.time(number, time.column, &text(time))?;
        let id = text(conn).parse().map(ConnId).ok().filter(|id| !id.is_accepted());
        let id = id.ok_or_else(|| fault(conn, "this is not the number of a connection"))?;
        let what = match (&*verb.bytes, rest) {
            (b"open", [port, host @ ..]) if host.len() <= 1 => {
                let to = Port::parse(&text(port));
                let to = to.ok_or_else(|| fault(port, "this is not the port of a node"))?;
                let address = |host: &Word| {
                    text(host).parse().map_err(|_| fault(host, "this is not an IP address"))
                };
                let host = host.first().map(address).transpose()?;
                if id.0 < self.next_conn {
                    let help = format!("the next new one is {}", self.next_conn);
                    let message = "this connection was opened before";
                    return Err(load_error(number, conn.column, message, help));
                }
                self.next_conn = id.0 + 1;
                ExternalInput::Open { conn: id, to, host }
            }
            (b"send", [bytes]) => {
                ExternalInput::Send { conn: id, bytes: Bytes::clone(&bytes.bytes) }
            }
            (b"close", []) => ExternalInput::Close { conn: id },
            (_, [.., last]) => return Err(fault(last, "the line does not end here")),
            (_, []) => return Err(fault(conn, "the line ends too early")),
        };
        if !matches!(what, ExternalInput::Open { .. }) && id.0 >= self.next_conn {
            return Err(fault(conn, "no connection of this number was opened"));
        }
        Ok(Entry::Outside(at, what))
    }

    fn time(&mut self, number: usize, column: usize, text: &str) -> Result<Time, LoadError> {
        let span: SimDuration = text.parse().map_err(|error| {
            load_error(number, column, "this is not a time", format!("{error}"))
        })?;
        if span < self.last {
            let help = format!("it is {} already, and time does not go back", self.last);
            return Err(load_error(number, column, "this time is in the past", help));
        }
        self.last = span;
        Ok(self.origin + span)
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::SimRng;

    use super::*;
    use crate::Setup;

    const HEAD: &str = "hashslot session 1\ncluster masters=3 replicas=0 port=7000 seed=1\n";
    const BODY: &str = "open 1s 0 7000\nsend 1.0002s 0 \"PING\\r\\n\"\nclose 2s 0\nuntil 3s\n";

    /// Replays a text and returns its ending and final digest.
    fn play(text: &str) -> Result<(Ending, u64), LoadError> {
        let budget = Budget::default();
        let mut loader = Loader::new(text, Level::Off, budget, Session::node_time_max)?;
        loop {
            if let Progress::Ended(ending) = loader.play_some()? {
                return Ok((ending, loader.session().digest()));
            }
        }
    }

    #[test]
    fn a_text_without_an_end_is_played_as_far_as_it_goes() {
        let text = format!("{HEAD}{BODY}");
        let (ending, digest) = play(&text).unwrap();
        assert_eq!(ending, Ending::Missing);
        for torn in ["un", "send 4s 0 \"PI", "end dig", "$ kill 7000"] {
            assert_eq!(play(&format!("{text}{torn}")), Ok((Ending::Missing, digest)), "{torn}");
        }
        let whole = format!("{text}end digest={digest:016x}\n");
        assert_eq!(play(&whole), Ok((Ending::Same, digest)));
        assert!(Session::load(&whole).is_ok());
        let recorded = digest ^ 1;
        let other = format!("{text}end digest={recorded:016x}\n");
        assert_eq!(play(&other), Ok((Ending::Differs { said: recorded }, digest)));
        for wrong in [&text, &other] {
            assert_eq!(Session::load(wrong).map(drop).unwrap_err().line, 7);
        }
    }

    #[test]
    fn long_texts_are_read_in_parts_and_steps_are_broken_off() {
        let mut session = Session::new(Setup { replicas: 0, ..Setup::default() });
        for _ in 1..BATCH_LINES_MAX {
            let step = "$ config 7000 cluster-allow-reads-when-down yes";
            session.apply(&Step::parse(step).unwrap());
        }
        session.apply(&Step::parse("$ run 10s").unwrap());
        let end = session.ends_at().since(Time::ZERO);
        session.seek(Time::ZERO + end.saturating_sub(SimDuration::from_secs(5)));
        session.fork("in the midst of it");
        session.run_for(SimDuration::from_secs(1));
        let text = session.save().unwrap();
        assert!(text.contains("\nbreak "), "{text}");
        assert_eq!(play(&text), Ok((Ending::Same, session.digest())));
    }

    #[test]
    fn mistakes_are_pointed_at() {
        let cases = [
            ("open 1s 0 7000", "open 1s x 7000", (3, 9)),
            ("open 1s 0 7000", "open 1s 0 7000 7001", (3, 16)),
            ("open 1s 0 7000", "open 1s 0", (3, 9)),
            ("open 1s 0 7000", "open 1s", (3, 8)),
            ("open 1s 0 7000", "open 1 0 7000", (3, 6)),
            ("open 1s 0 7000", "open 1s 0 70000", (3, 11)),
            ("open 1s 0 7000", "open 1s 2147483648 7000", (3, 9)),
            ("close 2s 0", "open 2s 0 7000", (5, 9)),
            ("close 2s 0", "close 2s 1", (5, 10)),
            ("close 2s 0", "close 1s 0", (5, 7)),
            ("\\r\\n\"", "\\r\\n", (4, 16)),
            ("until 3s", "until 99h", (6, 1)),
        ];
        for (from, to, place) in cases {
            let text = format!("{HEAD}{BODY}").replace(from, to);
            let error = play(&text).unwrap_err();
            assert_eq!((error.line, error.column), place, "{to}: {error}");
        }
        let twice = format!("{HEAD}{BODY}end digest=0123456789abcdef\nuntil 4s\n");
        assert_eq!(play(&twice).unwrap_err().line, 8);
    }

    #[test]
    fn damaged_texts_are_errors_or_other_runs() {
        const LETTERS: &[u8] = b"0129 \n\"\\'xms-$>opensdclu";
        let more = "open 4s 1 7001\nsend 4s 1 \"*1\\r\\n$4\\r\\nQUIT\\r\\n\"\n7000> PING\n";
        let mut rng = SimRng::new(1, "damage", 0);
        let mut ended = 0;
        for _ in 0..200 {
            let mut body = format!("{BODY}{more}").into_bytes();
            for _ in 0..=rng.range(3) {
                let at = rng.range(body.len() as u64) as usize;
                let letter = LETTERS[rng.range(LETTERS.len() as u64) as usize];
                match rng.range(3) {
                    0 => body[at] = letter,
                    1 => body.insert(at, letter),
                    _ => drop(body.remove(at)),
                }
            }
            let text = format!("{HEAD}{}", String::from_utf8(body).unwrap());
            ended += u32::from(play(&text).is_ok());
        }
        assert!((10..190).contains(&ended), "{ended}");
    }
}
