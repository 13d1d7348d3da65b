//! The server-side lab of one web app instance that watches the served cluster.

use hashslot_core::lab::{Answer, Ask, Clock, Lab, Request, Response, Served};

use crate::serve::resp::clock::{Flow, is_speed};
use crate::serve::resp::control::{ClockChange, Control, Gone, Snapshot};

/// The lab of one WebSocket client, and its handle to the served cluster.
pub struct Watcher {
    control: Control,
    lab: Option<Lab>,
}

impl Watcher {
    pub fn new(control: Control) -> Watcher {
        Watcher { control, lab: None }
    }

    /// Handles one WebSocket request; responses use its encoding (JSON or postcard).
    pub async fn answer(&mut self, asked: Words) -> Vec<Words> {
        let request = match asked.read() {
            Ok(request) => request,
            Err(why) => {
                let hint = format!("this is not a request: {why}");
                return vec![asked.like(&Response { id: 0, answer: Answer::Refused { hint } })];
            }
        };
        let id = request.id;
        let answers = match self.respond(request).await {
            Ok(answers) => answers,
            Err(Gone) => {
                let hint = "the cluster is not served any more: start it again".to_owned();
                vec![Response { id, answer: Answer::Refused { hint } }]
            }
        };
        answers.iter().map(|answer| asked.like(answer)).collect()
    }

    async fn respond(&mut self, request: Request) -> Result<Vec<Response>, Gone> {
        let mut lab = match self.lab.take() {
            Some(lab) => lab,
            None => {
                let now = self.control.look().await?;
                let served = served(&now);
                Lab::watching(now.session, served)
            }
        };
        let answers = if lab.is_for_served(&request.ask) {
            let done = self.pass_on(&request.ask).await?;
            self.refresh(&mut lab).await?;
            vec![lab.did(request.id, &request.ask, done)]
        } else {
            if lab.wants_snapshot(&request.ask) {
                self.refresh(&mut lab).await?;
            }
            let work = move || {
                let answers = lab.handle(request);
                (answers, lab)
            };
            // Rewinding far is slow, so run it off the async executor.
            let (answers, again) = tokio::task::spawn_blocking(work).await.map_err(|_| Gone)?;
            lab = again;
            answers
        };
        self.lab = Some(lab);
        Ok(answers)
    }

    async fn refresh(&self, lab: &mut Lab) -> Result<(), Gone> {
        let now = self.control.look().await?;
        let served = served(&now);
        lab.refresh(now.session, served);
        Ok(())
    }

    /// Forwards a request to the served cluster. The inner result holds the output or the reason
    /// for a refusal.
    async fn pass_on(&self, ask: &Ask) -> Result<Result<Vec<String>, String>, Gone> {
        match ask {
            Ask::Do { line } => {
                let done = self.control.perform(line.clone()).await?;
                Ok(done.map_err(|refused| format!("{}; {}", refused.error, refused.help)))
            }
            Ask::Clock { speed_percent, paused } => {
                if speed_percent.is_some_and(|percent| !is_speed(percent)) {
                    return Ok(Err("choose a speed from 0.1 to 1000".to_owned()));
                }
                let flow = paused.map(|paused| if paused { Flow::Paused } else { Flow::Running });
                let change = ClockChange { flow, speed_percent: *speed_percent };
                self.control.set_clock(change).await?;
                Ok(Ok(Vec::new()))
            }
            _ => Ok(Err("the served cluster cannot do this".to_owned())),
        }
    }
}

fn served(now: &Snapshot) -> Served {
    Served {
        clock: match now.status.flow {
            Flow::Running => Clock::Running,
            Flow::Paused => Clock::Paused,
        },
        speed_percent: now.status.speed_percent,
        clients: u32::try_from(now.status.clients).unwrap_or(u32::MAX),
    }
}

/// An encoded request or response: JSON for third-party clients, or postcard for the web app, which
/// is of the same build.
pub enum Words {
    Json(String),
    Bytes(Vec<u8>),
}

impl Words {
    fn read(&self) -> Result<Request, String> {
        match self {
            Words::Json(text) => serde_json::from_str(text).map_err(|error| error.to_string()),
            Words::Bytes(bytes) => postcard::from_bytes(bytes).map_err(|error| error.to_string()),
        }
    }

    /// Encodes a response in the same format as `self`.
    fn like(&self, answer: &Response) -> Words {
        const PLAIN: &str = "a response is plain data";
        match self {
            Words::Json(_) => Words::Json(serde_json::to_string(answer).expect(PLAIN)),
            Words::Bytes(_) => Words::Bytes(postcard::to_allocvec(answer).expect(PLAIN)),
        }
    }
}
