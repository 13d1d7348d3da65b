//! The request client through which components talk to the lab, shared through a Yew context.
//!
//! Responses that affect the whole app (the shown state, the lesson) are dispatched to the model.
//! Responses that only one component needs (a list, a map) go to that component's callback.

use std::cell::RefCell;
use std::rc::Rc;

use hashslot_core::base::Span;
use yew::prelude::*;

use crate::lab::{Answer, Ask};
use crate::model::{Action, Model};
use crate::transport::{Carrier, Fate};
use crate::worlds::World;

/// Sends requests to one lab and dispatches the responses to the model. Clones share the
/// connection.
#[derive(Clone)]
pub struct Asker {
    carrier: Carrier,
    model: UseReducerDispatcher<Model>,
    kept: Rc<RefCell<Kept>>,
}

impl PartialEq for Asker {
    fn eq(&self, other: &Asker) -> bool {
        self.carrier == other.carrier
    }
}

/// State shared by all clones of an [`Asker`].
#[derive(Default)]
struct Kept {
    /// The lab serialized as a link after the last action; restored by [`Asker::stop`].
    link: Option<String>,
    /// The URL fragment that was opened last.
    address: Option<String>,
    /// Whether the user has been warned that progress cannot be saved.
    is_warned: bool,
    /// Whether the stage is playing.
    is_playing: bool,
}

/// Whether a URL fragment differs from the one that was opened last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Came {
    Anew,
    /// The lab already has this fragment open.
    Again,
}

impl Asker {
    /// Creates the client for the lab of `world`.
    pub fn new(world: World, model: UseReducerDispatcher<Model>) -> Asker {
        let told = model.clone();
        let on_fate = move |fate: Fate| told.dispatch(Action::Met(fate));
        let carrier = match world {
            World::Page => Carrier::to_worker(on_fate),
            World::Served => Carrier::to_server(on_fate),
        };
        Asker { carrier, model, kept: Rc::default() }
    }

    /// Connects to the server. Later calls do nothing.
    pub fn connect(&self) {
        self.carrier.connect();
    }

    /// Whether any request is pending.
    pub fn is_waiting(&self) -> bool {
        self.carrier.is_waiting()
    }

    /// Sends a request and pauses playback at the state that it returns.
    pub fn look(&self, ask: Ask) {
        let model = self.model.clone();
        model.dispatch(Action::Look);
        self.carrier.send(ask, move |answer| model.dispatch(Action::Answered(answer)));
    }

    /// Sends a request without changing the playback mode; the response goes to the model.
    pub fn play(&self, ask: Ask) {
        let model = self.model.clone();
        self.carrier.send(ask, move |answer| model.dispatch(Action::Answered(answer)));
    }

    /// Polls the current state of a served cluster, without clearing the status message.
    pub fn watch(&self) {
        let model = self.model.clone();
        self.carrier.send(Ask::Show, move |answer| model.dispatch(Action::Watched(answer)));
    }

    /// Sends an action on the world or the lesson; the stage then plays its outcome automatically.
    pub fn act(&self, ask: Ask) {
        self.act_then(ask, |_| ());
    }

    /// Continues the lesson from where it stands, even if the learner has rewound the stage.
    pub fn act_in_lesson(&self, ask: Ask) {
        self.fetch(Ask::CatchUp, drop);
        self.act(ask);
    }

    pub fn set_playing(&self, is_playing: bool) {
        self.kept.borrow_mut().is_playing = is_playing;
    }

    /// Sends an action like [`Asker::act`], and also passes the response to `on_answer`. A script
    /// line runs at the shown time, or, during playback, at the end of the run.
    pub fn act_then(&self, ask: Ask, on_answer: impl FnOnce(&Answer) + 'static) {
        if self.kept.borrow().is_playing && matches!(ask, Ask::Do { .. }) {
            self.fetch(Ask::Seek { elapsed: Span::MAX }, drop);
        }
        let model = self.model.clone();
        self.carrier.send(ask, move |answer| {
            on_answer(&answer);
            model.dispatch(Action::Moved(answer));
        });
    }

    /// Sends a request whose response goes only to `on_answer`, not to the model.
    pub fn fetch(&self, ask: Ask, on_answer: impl FnOnce(Answer) + 'static) {
        self.carrier.send(ask, on_answer);
    }

    /// Stores a checkpoint of the lab, which [`Asker::stop`] restores if the next action takes too
    /// long.
    pub fn keep(&self, link: String) {
        self.kept.borrow_mut().link = Some(link);
    }

    /// The URL fragment that was opened last; empty if there is none.
    pub fn address(&self) -> String {
        self.kept.borrow().address.clone().unwrap_or_default()
    }

    /// Records the URL fragment being opened, and returns whether it equals the previous one.
    pub fn come_to(&self, address: &str) -> Came {
        let before = self.kept.borrow_mut().address.replace(address.to_owned());
        if before.as_deref() == Some(address) { Came::Again } else { Came::Anew }
    }

    /// Shows a notice on the first call; later calls do nothing.
    pub fn warn_once(&self, text: &'static str) {
        if !std::mem::replace(&mut self.kept.borrow_mut().is_warned, true) {
            self.tell(Action::Notice(Some(text.into())));
        }
    }

    /// The age of the oldest pending request, in ms.
    pub fn busy_ms(&self) -> f64 {
        self.carrier.silence()
    }

    /// Aborts the running computation by restarting the worker, and restores the last checkpoint.
    pub fn stop(&self) {
        self.carrier.restart();
        let model = self.model.clone();
        model.dispatch(Action::Busy(false));
        let kept = self.kept.borrow().link.clone();
        let Some(source) = kept else {
            // Allow the same URL fragment to be opened again.
            self.kept.borrow_mut().address = None;
            return model.dispatch(Action::Say("Stopped. Choose a lesson to continue.".into()));
        };
        self.carrier.send(Ask::OpenText { file: "kept".to_owned(), source }, move |answer| {
            model.dispatch(Action::Answered(answer));
            model.dispatch(Action::Say("Stopped. Everything is as it was before.".into()));
        });
    }

    /// Dispatches an action to the model.
    pub fn tell(&self, action: Action) {
        self.model.dispatch(action);
    }
}

/// Hook: the [`Asker`] from the context.
#[hook]
pub fn use_asker() -> Asker {
    use_context::<Asker>().expect("the whole page lies in the context")
}

/// Hook: the response to `ask`, requested again whenever `ask` or `moment` changes. `moment`
/// identifies the shown state. Returns the previous response while a request is pending.
#[hook]
pub fn use_answer<T: PartialEq + 'static>(ask: Option<Ask>, moment: T) -> Option<Rc<Answer>> {
    let asker = use_asker();
    let answer = use_state(|| None::<Rc<Answer>>);
    let newest = use_mut_ref(|| 0_u64);
    let setter = answer.setter();
    use_effect_with((ask, moment), move |(ask, _)| {
        *newest.borrow_mut() += 1;
        let number = *newest.borrow();
        if let Some(ask) = ask {
            // Ignore the response if a newer request has superseded it.
            let newest = newest.clone();
            asker.fetch(ask.clone(), move |answer| {
                if *newest.borrow() == number {
                    setter.set(Some(Rc::new(answer)));
                }
            });
        }
    });
    (*answer).clone()
}
