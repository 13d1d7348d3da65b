//! The notable entries of all logs, merged by time.

use hashslot_diagnosis::sorting::Arrange;
use hashslot_message::{Message, plural};
use hashslot_view::utc_time;

use super::evidence::{Event, Evidence, History, Kind, Line};
use super::noun::Noun;
use crate::report::{Text, TimelineEntry};

/// The numbers of entries kept from the start and from the end of a timeline that is too long.
const FIRST_MAX: usize = 50;
const LAST_MAX: usize = 150;
/// The limits for collapsing a repeating cycle of log entries: its length, and the gap between
/// repeats.
const CYCLE_MAX: usize = 8;
const PAUSE_MS_MAX: u64 = 600_000;
const DAY_MS: u64 = 86_400_000;
/// The year that the parser assigns to a timestamp without a year.
const NO_YEAR: u64 = 1970;

/// A timeline entry into which its repetitions are collapsed.
struct Folded<'a> {
    history: &'a History<'a>,
    event: Event<'a>,
    text: Message,
    count: usize,
    /// The [`position`] by which the entry is sorted. It never decreases within a log.
    first_ms: u64,
    last_ms: u64,
}

/// The notable entries of all logs in the order of time; a long list is shortened.
///
/// A repeating sequence of messages is listed once. An entry without a time follows the previous
/// line of its log, and entries of equal time are in the order of their logs.
pub fn timeline(evidence: &Evidence) -> Vec<TimelineEntry<Text>> {
    let histories = &evidence.logs;
    let times = histories.iter().filter_map(start_ms);
    let year = times.max().map_or(NO_YEAR, |ms| date(ms).0);
    let mut all: Vec<Folded> = histories.iter().flat_map(|log| folded(log, year)).collect();
    all.arrange_by(|entry| entry.first_ms);
    let omitted = all.len().saturating_sub(FIRST_MAX + LAST_MAX);
    if omitted > 1 {
        all.drain(FIRST_MAX + 1..FIRST_MAX + omitted);
        all[FIRST_MAX].text = plural!(
            omitted,
            "From here, one entry of all logs is left out.",
            "From here, {count} entries of all logs are left out."
        );
        all[FIRST_MAX].count = 1;
    }
    all.into_iter().map(Folded::entry).collect()
}

/// The timeline entries of one log, with repeats collapsed. A log without years starts in `year`.
fn folded<'a>(history: &'a History<'a>, year: u64) -> Vec<Folded<'a>> {
    let mut entries: Vec<Folded> = Vec::new();
    let start = start_ms(history);
    let mut now_ms = start.map_or(0, |ms| position(ms, year, 0));
    // Never collapse repeats across a state change, so that the last entry shows the final state.
    let mut changed_at = 0;
    for &event in &history.events {
        let Some(note) = event.note else { continue };
        now_ms = event.entry.time_ms.map_or(now_ms, |ms| position(ms, year, now_ms));
        let text = note(&Line { history, event });
        let cycle = if is_change(event.kind) { 1 } else { CYCLE_MAX };
        let from = entries.len().saturating_sub(cycle).max(changed_at);
        let is_same = |earlier: &&mut Folded| {
            earlier.text == text && now_ms - earlier.last_ms <= PAUSE_MS_MAX
        };
        if let Some(earlier) = entries[from..].iter_mut().find(is_same) {
            (earlier.count, earlier.last_ms) = (earlier.count + 1, now_ms);
            continue;
        }
        if is_change(event.kind) {
            changed_at = entries.len();
        }
        entries.push(Folded { history, event, text, count: 1, first_ms: now_ms, last_ms: now_ms });
    }
    entries
}

/// The first time in a log.
fn start_ms(history: &History) -> Option<u64> {
    history.log.entries.iter().find_map(|entry| entry.time_ms)
}

/// The sort key for the timestamp `ms`, assuming `year` if it has none. Never less than `previous`.
fn position(ms: u64, year: u64, previous: u64) -> u64 {
    const YEAR_MS: u64 = 12 * 31 * DAY_MS;
    let (own, month, day) = date(ms);
    let in_year = ((month - 1) * 31 + day - 1) * DAY_MS + ms % DAY_MS;
    let at = |year: u64| year.saturating_mul(YEAR_MS).saturating_add(in_year);
    let is_next_year = at(year).saturating_add(YEAR_MS / 2) < previous;
    previous.max(at(if own == NO_YEAR { year + u64::from(is_next_year) } else { own }))
}

fn is_change(kind: Kind) -> bool {
    use Kind::*;
    matches!(kind, Ready | Exit | Synced | ReplicaSynced | StateOk | StateFail | Recovered)
        || matches!(kind, Elected | Promoted | Demoted | Up | Switched | TiltOver | AofRecovered)
}

impl Folded<'_> {
    fn entry(self) -> TimelineEntry<Text> {
        let entry = self.event.entry;
        let History { node, log, .. } = self.history;
        let source = match &node.name {
            Some(Noun::Name(address)) if node.host.is_some() => Message::verbatim(address),
            _ => log.name(),
        };
        TimelineEntry {
            time: entry.time_ms.map(time_text).unwrap_or_default(),
            source: source.into(),
            text: self.text.into(),
            count: self.count,
            quote: entry.quote.clone(),
        }
    }
}

fn time_text(ms: u64) -> String {
    let (year, month, day) = date(ms);
    let (hour, minute, second, milli) = utc_time(ms).as_hms_milli();
    let time = format!("{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{milli:03}");
    if year == NO_YEAR { time } else { format!("{year}-{time}") }
}

/// The year, month and day of a Unix time in milliseconds.
fn date(ms: u64) -> (u64, u64, u64) {
    let (year, month, day) = utc_time(ms).to_calendar_date();
    (year as u64, month as u64, day.into())
}
