//! The lab's answers during an incident.
//!
//! While it is open, a request is refused unless it is listed here, and the view state is built
//! from nothing instead of being censored. So a new request or field shows nothing by accident.

use hashslot_base::SimDuration;
use hashslot_lesson::Player;
use hashslot_lesson::incident::{Attempt, IncidentRequest, NAME_THE_CAUSE};
use hashslot_view::Stage;
use hashslot_view::scene::Scene;

use crate::response::LabResult;
use crate::sandbox::RedisCliState;
use crate::view_state::ViewCursor;
use crate::viewpoint::Viewpoint;
use crate::{Lane, RequestKind, ResponseKind, ViewState, Workspace};

impl Workspace {
    /// Handles a request while an incident is open.
    pub(crate) fn execute_in_incident(
        &mut self,
        ask: &RequestKind,
        viewpoint: &mut Viewpoint,
    ) -> LabResult {
        match ask {
            RequestKind::Incident(request) => return self.on_incident(*request, viewpoint),
            RequestKind::Link => return self.look_up(ask, viewpoint),
            RequestKind::Do { line } => {
                let done = self.player.do_line(line);
                let printed = done.map_err(|error| format!("{}; {}", error.message, error.help))?;
                self.cursor = ViewCursor { position: None, at: self.player.session().now() };
                return Ok(self.did(printed, viewpoint));
            }
            RequestKind::ShowTraffic { traffic } => viewpoint.traffic = *traffic,
            // The view stays at the present.
            RequestKind::Show
            | RequestKind::Seek { .. }
            | RequestKind::Step { .. }
            | RequestKind::ShowEvent { .. }
            | RequestKind::Pass { .. }
            | RequestKind::Advance
            | RequestKind::CatchUp
            | RequestKind::BackToLesson
            | RequestKind::See { by: None } => {}
            _ if self.player.incident_attempt().is_some_and(Attempt::is_asking) => {
                return Err(NAME_THE_CAUSE.to_owned());
            }
            RequestKind::PlayOn | RequestKind::Elapse { .. } => {
                return Err("during an incident, let time pass with `$ run 10s`".to_owned());
            }
            _ => {
                let hint = "this opens after the incident: declare it repaired, or give up";
                return Err(hint.to_owned());
            }
        }
        Ok(ResponseKind::Shown(Box::new(self.view_state(viewpoint))))
    }

    /// Handles a request about the incident itself, during it or afterwards.
    pub(crate) fn on_incident(
        &mut self,
        request: IncidentRequest,
        viewpoint: &mut Viewpoint,
    ) -> LabResult {
        let attempt = self.player.incident_attempt().ok_or("this lesson is not an incident")?;
        let began = attempt.began;
        if let IncidentRequest::Start { seed } = request {
            let player = Player::of_incident(attempt.original.clone(), seed)?;
            let at = player.session().now();
            *self = Workspace::new(self.opened.clone(), player, at, None);
            viewpoint.by = None;
            return Ok(self.opened(viewpoint, None));
        }
        self.player.on_incident(request)?;
        if request == IncidentRequest::PlaySolution {
            self.seek(began.since(self.origin()));
        } else if self.player.open_incident().is_none() {
            self.show_present();
        }
        self.previous = None;
        Ok(ResponseKind::Shown(Box::new(self.view_state(viewpoint))))
    }

    /// Builds the view state of an open incident.
    pub(crate) fn view_of_incident(&self, attempt: &Attempt, viewpoint: &Viewpoint) -> ViewState {
        let session = self.player.session();
        let world = session.world();
        let (elapsed, begins) = (world.elapsed(), attempt.began.since(world.origin()));
        let lane = Lane {
            branch: 0,
            name: session.branch().name().to_owned(),
            from: SimDuration::ZERO,
            until: elapsed,
            is_current: true,
            moments: Vec::new(),
        };
        let stage = Stage {
            seen_by: None,
            elapsed,
            node_timeout_ms: self.player.lesson().front.cluster.node_timeout.millis(),
            nodes: Vec::new(),
            ring: Vec::new(),
            faults: Vec::new(),
        };
        ViewState {
            level: None,
            elapsed,
            present: elapsed,
            begins,
            is_present: true,
            is_caught_up: true,
            is_idle: false,
            stage,
            lanes: vec![lane],
            traffic: viewpoint.traffic,
            lesson: self.player.state().into(),
            incident: self.player.incident(),
            ports: hashslot_view::ports(world),
            clients: attempt.known_clients(world),
            cli_at: self.cli_at(),
            redis_cli: RedisCliState::of(session),
            until: 0,
            scene: Scene::default(),
            now: None,
            arrow: None,
            passed: None,
            since_fault: None,
            live: None,
            violation: None,
            sandbox: None,
            flights: Vec::new(),
            marks: Vec::new(),
            commands: Vec::new(),
            redirects: Vec::new(),
            strangers: Vec::new(),
        }
    }
}
