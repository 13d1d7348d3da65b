//! How a part of the page asks the lab: one handle, given to all parts through a context.
//!
//! What concerns the whole page (what is shown, what the lesson does) goes through the model; what
//! only one part wants to know (a list, a map) comes back to it alone.

use std::cell::RefCell;
use std::rc::Rc;

use hashslot_core::words::Span;
use yew::prelude::*;

use crate::carrier::{Carrier, Fate};
use crate::lab::{Answer, Ask};
use crate::model::{Action, Model};
use crate::worlds::World;

/// The way to the lab and to the model; clones share it.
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

/// What is remembered of the lab.
#[derive(Default)]
struct Kept {
    /// The lab as a text, as it was after the last deed.
    link: Option<String>,
    /// What the address asked for last.
    address: Option<String>,
    /// Whether the person was told that their place cannot be kept.
    is_warned: bool,
    /// Whether the stage is playing.
    is_playing: bool,
}

/// How one comes to an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Came {
    Anew,
    /// It is what the lab has open already.
    Again,
}

impl Asker {
    /// The way to the lab of a world.
    pub fn new(world: World, model: UseReducerDispatcher<Model>) -> Asker {
        let told = model.clone();
        let on_fate = move |fate: Fate| told.dispatch(Action::Met(fate));
        let carrier = match world {
            World::Page => Carrier::to_worker(on_fate),
            World::Served => Carrier::to_server(on_fate),
        };
        Asker { carrier, model, kept: Rc::default() }
    }

    /// Connects to the server, unless that was done before.
    pub fn connect(&self) {
        self.carrier.connect();
    }

    /// Whether anything was asked that is not answered yet.
    pub fn is_waiting(&self) -> bool {
        self.carrier.is_waiting()
    }

    /// Asks to look at something: time stands still at what comes back.
    pub fn look(&self, ask: Ask) {
        let model = self.model.clone();
        model.dispatch(Action::Look);
        self.carrier.send(ask, move |answer| model.dispatch(Action::Answered(answer)));
    }

    /// Asks to go on in time, as part of the play.
    pub fn play(&self, ask: Ask) {
        let model = self.model.clone();
        self.carrier.send(ask, move |answer| model.dispatch(Action::Answered(answer)));
    }

    /// Looks at the present of a served cluster again. What was said before stays said.
    pub fn watch(&self) {
        let model = self.model.clone();
        self.carrier.send(Ask::Show, move |answer| model.dispatch(Action::Watched(answer)));
    }

    /// Asks to do something in the world, or in the lesson: the stage follows by itself.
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

    /// The same as [`Asker::act`], and passes the answer to `on_answer`. A line acts at the shown
    /// moment; while the stage plays, it acts after all that is being played.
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

    /// Asks for something that only the asker wants to know.
    pub fn fetch(&self, ask: Ask, on_answer: impl FnOnce(Answer) + 'static) {
        self.carrier.send(ask, on_answer);
    }

    /// Remembers the lab as it is, to be opened again should the next deed take too long.
    pub fn keep(&self, link: String) {
        self.kept.borrow_mut().link = Some(link);
    }

    /// What the address asked for last.
    pub fn address(&self) -> String {
        self.kept.borrow().address.clone().unwrap_or_default()
    }

    /// Remembers what the address asks for.
    pub fn come_to(&self, address: &str) -> Came {
        let before = self.kept.borrow_mut().address.replace(address.to_owned());
        if before.as_deref() == Some(address) { Came::Again } else { Came::Anew }
    }

    /// Says something that must not be missed, the first time.
    pub fn warn_once(&self, text: &'static str) {
        if !std::mem::replace(&mut self.kept.borrow_mut().is_warned, true) {
            self.tell(Action::Notice(Some(text.into())));
        }
    }

    /// For how many ms the simulation has been busy with one thing.
    pub fn busy_ms(&self) -> f64 {
        self.carrier.silence()
    }

    /// Breaks off what the simulation is busy with, and goes back to before it.
    pub fn stop(&self) {
        self.carrier.restart();
        let model = self.model.clone();
        model.dispatch(Action::Busy(false));
        let kept = self.kept.borrow().link.clone();
        let Some(source) = kept else {
            // The same address may be asked for again.
            self.kept.borrow_mut().address = None;
            return model.dispatch(Action::Say("Stopped. Choose a lesson to continue.".into()));
        };
        self.carrier.send(Ask::OpenText { file: "kept".to_owned(), source }, move |answer| {
            model.dispatch(Action::Answered(answer));
            model.dispatch(Action::Say("Stopped. Everything is as it was before.".into()));
        });
    }

    /// Tells the model.
    pub fn tell(&self, action: Action) {
        self.model.dispatch(action);
    }
}

/// The handle of the page that this part belongs to.
#[hook]
pub fn use_asker() -> Asker {
    use_context::<Asker>().expect("the whole page lies in the context")
}

/// The answer to a question, asked again whenever the question or `moment` changes; meanwhile the
/// last one. `moment` is what is shown, as the answer is about that.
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
            // An answer that came late is not wanted any more.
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
