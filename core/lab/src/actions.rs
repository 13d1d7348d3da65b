//! The action log: a learner's state-changing requests, in order.
//!
//! A link must restore exactly the same lab: the lesson's position, the learner's branches and
//! their answers. A lab is deterministic, so its requests are its whole state. An action is a
//! state-changing request plus the displayed time at which it was made; replaying the actions on a
//! new lab reproduces the lab.

use hashslot_base::SimDuration;
use hashslot_lesson::incident::IncidentRequest;
use hashslot_sim::step::{Line, Step};
use serde::{Deserialize, Serialize};

use crate::level::LevelRequest;
use crate::request::RequestKind;

/// A recorded state-changing request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Action {
    /// This many consecutive `Continue` requests.
    #[serde(rename = "n")]
    Continue(u32),
    #[serde(rename = "c")]
    Choose(usize),
    #[serde(rename = "a")]
    ChooseAll(Vec<usize>),
    #[serde(rename = "w")]
    WhatIf(usize),
    /// An executed line, with the displayed time if that was in the past. Here `<id 7000>` is two
    /// literal arguments, as in links from the first release.
    #[serde(rename = "d")]
    Do(Option<SimDuration>, String),
    /// An executed line in which `<id 7000>` stands for a node's id. It is stored unresolved, so
    /// that it stays correct if the lesson changes.
    #[serde(rename = "i")]
    DoWithIds(Option<SimDuration>, String),
    /// The simulation ran beyond the present until the next milestone.
    #[serde(rename = "p")]
    PlayOn(Option<SimDuration>),
    #[serde(rename = "b")]
    BackToLesson,
    #[serde(rename = "s")]
    Switch(usize),
    #[serde(rename = "x")]
    Drop(usize),
    /// The steps of a remedy, played on a new branch.
    #[serde(rename = "t")]
    Try(Option<SimDuration>, Vec<String>),
    /// This much time passed in a sandbox.
    #[serde(rename = "e")]
    Elapse(SimDuration),
    /// A hint, a declaration or another request about an incident.
    #[serde(rename = "k")]
    Incident(IncidentRequest),
    #[serde(rename = "r")]
    ContinueWithResult,
    /// A gesture in a level, or its undo.
    #[serde(rename = "l")]
    Level(LevelRequest),
}

/// A log of actions, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ActionLog(Vec<Action>);

/// The maximum number of actions in a link. It is more than a user performs, and bounds the replay
/// time.
const ACTIONS_MAX: usize = 5_000;
/// The number of requests that one about an incident counts for, since it plays copies of the run.
const INCIDENT_WEIGHT: usize = 40;

impl ActionLog {
    /// Records `request` if it changes state. `past` is the displayed time, or `None` at the
    /// present.
    pub fn record(&mut self, request: &RequestKind, past: Option<SimDuration>) {
        let action = match request {
            RequestKind::Continue => Action::Continue(1),
            RequestKind::ContinueWithResult => Action::ContinueWithResult,
            RequestKind::Choose { option } => Action::Choose(*option),
            RequestKind::ChooseAll { options } => Action::ChooseAll(options.clone()),
            RequestKind::WhatIf { option } => Action::WhatIf(*option),
            RequestKind::Do { line } if matches!(Line::parse(line), Ok(Line::Ask(_))) => return,
            RequestKind::Do { line } if has_ids(line) => Action::DoWithIds(past, line.clone()),
            RequestKind::Do { line } => Action::Do(past, line.clone()),
            RequestKind::PlayOn => Action::PlayOn(past),
            RequestKind::BackToLesson => Action::BackToLesson,
            RequestKind::Switch { branch } => Action::Switch(*branch),
            RequestKind::Drop { branch } => Action::Drop(*branch),
            RequestKind::Try { lines } => Action::Try(past, lines.clone()),
            RequestKind::Elapse { span } => Action::Elapse(*span),
            RequestKind::Incident(request) => Action::Incident(*request),
            RequestKind::Level(request) => Action::Level(request.clone()),
            _ => return,
        };
        match (self.0.last_mut(), action) {
            (Some(Action::Continue(times)), Action::Continue(_)) => *times += 1,
            (Some(Action::Elapse(total)), Action::Elapse(span)) => *total = *total + span,
            (_, action) => self.0.push(action),
        }
    }

    /// Like [`ActionLog::record`], during an incident. There, reading a log changes the state too.
    pub fn record_in_incident(&mut self, request: &RequestKind) {
        match request {
            RequestKind::Do { line } => self.0.push(Action::DoWithIds(None, line.clone())),
            _ => self.record(request, None),
        }
    }

    /// Returns the requests that replay the log; `None` if there are too many.
    pub fn requests(&self) -> Option<Vec<RequestKind>> {
        let times = |action: &Action| match action {
            Action::Continue(times) => *times as usize,
            Action::Try(_, lines) => 2 * lines.len(),
            Action::Incident(_) => INCIDENT_WEIGHT,
            Action::Level(LevelRequest::Act(lines)) => 2 * lines.len().max(1),
            _ => 2,
        };
        let total = self.0.iter().map(times).try_fold(0_usize, usize::checked_add)?;
        (total <= 2 * ACTIONS_MAX).then(|| self.0.iter().flat_map(requests_of).collect())
    }
}

fn has_ids(line: &str) -> bool {
    matches!(Line::parse(line), Ok(Line::Step(Step::Command { ids, .. })) if !ids.is_empty())
}

/// Converts a line recorded by the first release to the current syntax.
fn upgrade_line(line: &str) -> String {
    match Line::parse_recorded(line) {
        Ok(read) if line.contains("<id") => read.to_string(),
        Ok(_) | Err(_) => line.to_owned(),
    }
}

fn requests_of(action: &Action) -> Vec<RequestKind> {
    let at = |past: &Option<SimDuration>, request: RequestKind| {
        vec![RequestKind::Seek { elapsed: past.unwrap_or(SimDuration::MAX) }, request]
    };
    match action {
        Action::Continue(times) => vec![RequestKind::Continue; *times as usize],
        Action::ContinueWithResult => vec![RequestKind::ContinueWithResult],
        Action::Choose(option) => vec![RequestKind::Choose { option: *option }],
        Action::ChooseAll(options) => vec![RequestKind::ChooseAll { options: options.clone() }],
        Action::WhatIf(option) => vec![RequestKind::WhatIf { option: *option }],
        Action::Do(past, line) => at(past, RequestKind::Do { line: upgrade_line(line) }),
        Action::DoWithIds(past, line) => at(past, RequestKind::Do { line: line.clone() }),
        Action::PlayOn(past) => at(past, RequestKind::PlayOn),
        Action::Try(past, lines) => at(past, RequestKind::Try { lines: lines.clone() }),
        Action::Elapse(span) => vec![RequestKind::Elapse { span: *span }],
        Action::Incident(request) => vec![RequestKind::Incident(*request)],
        Action::Level(request) => vec![RequestKind::Level(request.clone())],
        Action::BackToLesson => vec![RequestKind::BackToLesson],
        Action::Switch(branch) => vec![RequestKind::Switch { branch: *branch }],
        Action::Drop(branch) => vec![RequestKind::Drop { branch: *branch }],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recorded_requests_can_be_replayed() {
        let mut actions = ActionLog::default();
        actions.record(&RequestKind::Continue, None);
        actions.record(&RequestKind::Show, None);
        actions.record(&RequestKind::Do { line: "$ digest".to_owned() }, None);
        actions.record(&RequestKind::Continue, None);
        let kill = RequestKind::Do { line: "$ kill 7001".to_owned() };
        actions.record(&kill, Some(SimDuration::from_secs(3)));
        assert_eq!(actions.0.len(), 2);
        let seek = RequestKind::Seek { elapsed: SimDuration::from_secs(3) };
        assert_eq!(
            actions.requests(),
            Some(vec![RequestKind::Continue, RequestKind::Continue, seek, kill])
        );
        let text = serde_json::to_string(&actions).unwrap();
        assert_eq!(serde_json::from_str::<ActionLog>(&text).unwrap(), actions);
    }

    #[test]
    fn the_id_of_a_node_is_one_only_in_links_that_know_it() {
        let line = "7000> CLUSTER FORGET <id 7001>".to_owned();
        let asked = |actions: &ActionLog| actions.requests().unwrap().pop().unwrap();
        let mut actions = ActionLog::default();
        actions.record(&RequestKind::Do { line: line.clone() }, None);
        assert_eq!(asked(&actions), RequestKind::Do { line: line.clone() });
        let old: ActionLog =
            serde_json::from_str(&format!(r#"[{{"d":[null,"{line}"]}}]"#)).unwrap();
        let two_words = "7000> CLUSTER FORGET \"<id\" 7001>".to_owned();
        assert_eq!(asked(&old), RequestKind::Do { line: two_words.clone() });
        actions.record(&RequestKind::Do { line: two_words.clone() }, None);
        assert_eq!(asked(&actions), RequestKind::Do { line: two_words });
    }

    #[test]
    fn an_oversized_log_is_rejected() {
        let actions: ActionLog = serde_json::from_str(r#"[{"n":4000000000}]"#).unwrap();
        assert_eq!(actions.requests(), None);
    }
}
