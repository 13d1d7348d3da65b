//! Opening a lab from a built-in lesson, a custom lesson, a saved run or a shared link.

use hashslot_base::Digest;
use hashslot_sim::session::Session;

use crate::builtin::shelved_as;
use crate::lesson::{Colour, Lesson};
use crate::share_link::{self, LinkError, Opened, Saved};
use crate::{Answer, Answered, Ask, Desk, Eyes, Lab, NOTHING_OPEN, Player, SHELF};

/// The maximum size of a text that can be opened, in bytes.
const TEXT_MAX: usize = 8 << 20;
/// The error when a lesson cannot be fetched: the web app's server is gone or has a different
/// build.
const NO_TEXT: &str =
    "this lesson cannot be loaded: reload the page, and check that its server runs";
/// The prefix of a saved run.
const SESSION_LEAD: &str = "hashslot session";

impl Lab {
    /// Opens the current version of a built-in lesson.
    pub(super) fn open_shelved(&mut self, id: &str) -> Answered {
        self.open_shelved_as(id, "")
    }

    /// Opens the released version of a built-in lesson with checksum `sum`, or else the current
    /// one.
    fn open_shelved_as(&mut self, id: &str, sum: &str) -> Answered {
        let shelved = shelved_as(id, sum).ok_or_else(|| {
            let known: Vec<&str> = SHELF.iter().map(|shelved| shelved.id).collect();
            format!("there is no lesson {id}; the lessons are {}", known.join(", "))
        })?;
        let text = shelved.text(self.fetch).ok_or(NO_TEXT)?;
        let opened = Opened::Shelved { id: id.to_owned(), sum: shelved.sum() };
        Ok(self.open(opened, shelved.file, &text))
    }

    /// Opens a lesson, saved run or link, detected from the content.
    pub(super) fn open_text(&mut self, file: &str, source: &str) -> Answered {
        if source.len() > TEXT_MAX {
            return Err(format!(
                "{file} has {} KB: a lesson has at most 1,024 KB, a saved run {} KB; \
                 `hashslot run` plays longer ones",
                source.len() / 1024,
                TEXT_MAX / 1024
            ));
        }
        if is_link(source) {
            return self.open_link(source);
        }
        let opened = Opened::Text { file: file.to_owned(), source: source.to_owned() };
        Ok(self.open(opened, file, source))
    }

    /// Reopens the current lesson or run from the start.
    pub(super) fn open_again(&mut self) -> Answered {
        match self.desk.as_ref().ok_or(NOTHING_OPEN)?.opened.clone() {
            Opened::Shelved { id, .. } => self.open_shelved(&id),
            Opened::Text { file, source } => self.open_text(&file, &source),
        }
    }

    /// Opens an edited text and replays the learner's actions, as far as they still apply. A file
    /// that was not open starts from the beginning.
    pub(super) fn open_rewritten(&mut self, file: &str, source: &str) -> Answered {
        let is_it = |desk: &&Desk| match &desk.opened {
            Opened::Text { file: open, .. } => open == file,
            Opened::Shelved { .. } => false,
        };
        let asks = self.desk.as_ref().filter(is_it).and_then(|desk| desk.deeds.asks());
        let answer = self.open_text(file, source)?;
        let (Answer::Opened { .. }, Some(asks), Some(desk)) = (&answer, asks, &mut self.desk)
        else {
            return Ok(answer);
        };
        if desk.do_again(&asks, &mut self.eyes).is_none() {
            return self.open_text(file, source);
        }
        desk.show_present();
        Ok(desk.opened(&self.eyes, None))
    }

    fn open(&mut self, opened: Opened, file: &str, source: &str) -> Answer {
        let (player, note) = match player_of(file, source) {
            Ok(found) => found,
            Err(diagnostics) => return Answer::Broken { diagnostics },
        };
        let ignored = player.lesson().front.config_note();
        let note = note.or(ignored.map(|it| format!("Some settings have {it}.")));
        let at = player.session().world().now();
        let mut desk = Desk::new(opened, player, at, None);
        desk.player.play_to_pause();
        desk.player.seek(at);
        self.lay_out(desk, note)
    }

    /// Replaces the open lesson or run, resets the viewpoint, and returns the `Opened` response.
    pub(super) fn lay_out(&mut self, mut desk: Desk, note: Option<String>) -> Answer {
        self.eyes.by = None;
        let answer = desk.opened(&self.eyes, note);
        self.desk = Some(desk);
        answer
    }

    /// Opens a shared lab by replaying its actions.
    fn open_link(&mut self, text: &str) -> Answered {
        let saved = share_link::read(text)?;
        let asks = saved.deeds.asks().ok_or(LinkError::Damaged)?;
        // Keep the current lab until the replay has succeeded.
        let mut fresh = Lab { fetch: self.fetch, ..Lab::default() };
        fresh.eyes.traffic = self.eyes.traffic;
        let opened = match &saved.opened {
            Opened::Shelved { id, sum } => fresh.open_shelved_as(id, sum)?,
            Opened::Text { source, .. } if is_link(source) => {
                return Err(LinkError::Damaged.into());
            }
            Opened::Text { file, source } => fresh.open_text(file, source)?,
        };
        let Some(desk) = &mut fresh.desk else { return Ok(opened) };
        let refused = desk.do_again(&asks, &mut fresh.eyes).ok_or(LinkError::Endless)?;
        desk.show_place(saved.elapsed, saved.position);
        let note = desk.difference(&saved, refused);
        let answer = desk.opened(&fresh.eyes, note);
        *self = fresh;
        Ok(answer)
    }
}

impl Desk {
    pub(super) fn opened(&mut self, eyes: &Eyes, note: Option<String>) -> Answer {
        let (id, key) = match &self.opened {
            Opened::Shelved { id, .. } => (Some(id.clone()), id.clone()),
            Opened::Text { source, .. } => (None, own_key(source)),
        };
        let lesson = self.player.lesson().clone();
        Answer::Opened { lesson, id, key, shown: Box::new(self.shown(eyes)), note }
    }

    /// Replays `asks` and returns how many were rejected; `None` if the simulated time limit is
    /// exceeded.
    fn do_again(&mut self, asks: &[Ask], eyes: &mut Eyes) -> Option<usize> {
        let nodes = u64::from(self.player.session().setup().nodes());
        let time_max = Session::node_time_max(nodes);
        let mut refused = 0;
        for ask in asks {
            refused += usize::from(self.answer(ask.clone(), eyes).is_err());
            if self.player.session().time_played() > time_max {
                return None;
            }
        }
        Some(refused)
    }

    pub(super) fn saved(&self) -> Saved {
        Saved {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            opened: self.opened.clone(),
            deeds: self.deeds.clone(),
            elapsed: self.place.at.since(self.origin()),
            position: self.place.position,
            digest: self.digest(),
        }
    }

    /// The digest at the end of the displayed run.
    fn digest(&self) -> String {
        format!("{:016x}", self.player.session().branch().digest())
    }

    /// Returns a notice if the replay differs from the run that was shared.
    fn difference(&self, saved: &Saved, refused: usize) -> Option<String> {
        if refused == 0 && self.digest() == saved.digest {
            return None;
        }
        let (then, now) = (&saved.version, env!("CARGO_PKG_VERSION"));
        let why = match (&saved.opened, &self.opened) {
            (Opened::Shelved { sum: old, .. }, Opened::Shelved { sum: new, .. }) if old != new => {
                "the lesson was changed since"
            }
            _ if then != now => "the simulator was changed since",
            _ => "the simulator or the link was changed since",
        };
        let this = if then == now { String::new() } else { format!(", and this is {now}") };
        Some(format!(
            "This link was made with hashslot {then}{this}: {why}, so what you see may be \
             different now."
        ))
    }
}

fn is_link(source: &str) -> bool {
    source.trim_start().starts_with(share_link::LEAD)
}

/// Creates a player for a lesson or a saved or recorded run, with an optional notice. On failure,
/// returns the rendered diagnostics.
fn player_of(file: &str, source: &str) -> Result<(Player, Option<String>), Vec<String>> {
    if source.starts_with(SESSION_LEAD) {
        let (session, ending) =
            Session::open(source).map_err(|error| vec![format!("{file}: {error}")])?;
        return Ok((Player::of_run(session), ending.remark()));
    }
    match Lesson::parse(file, source) {
        Ok(lesson) => match Player::try_new(lesson.into()) {
            Some(player) => Ok((player, None)),
            None => {
                let help = "a message must arrive well within the node timeout";
                Err(vec![format!("{file}: the cluster of this lesson does not form; {help}")])
            }
        },
        Err(found) => Err(found.iter().map(|found| found.render(Colour::Plain)).collect()),
    }
}

/// Returns the storage key for the progress of a lesson that is not built in.
pub fn own_key(source: &str) -> String {
    let mut digest = Digest::new();
    digest.bytes(source.as_bytes());
    format!("own-{:016x}", digest.value())
}
