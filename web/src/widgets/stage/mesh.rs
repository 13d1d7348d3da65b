//! The news that a ring follows. It is fetched for the shown moment, and only while it is drawn.

use std::rc::Rc;

use hashslot_base::SimDuration;
use hashslot_stage::News;
use hashslot_view::mesh::{Mesh, MessageId};
use web_sys::Element;
use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::ViewState;
use crate::lab::client::use_lab_client;
use crate::lab::model::Action;
use crate::lab::query::{self, Answer, use_answer};
use crate::widgets::dock::moment;

/// The cluster bus, and the message that the user has opened.
pub struct Bus {
    answer: Option<Rc<Answer<Option<Box<Mesh>>>>>,
    opened: UseStateHandle<Option<MessageId>>,
    /// Opens the message that an event has hit. Any other event closes the open one.
    pub on_activate: Callback<Event>,
}

/// Hook: the bus at the moment of `shown`, which is `None` while the picture follows no news.
#[hook]
pub fn use_bus(shown: Option<&ViewState>, is_playing: bool) -> Bus {
    let client = use_lab_client();
    let opened = use_state_eq(|| None::<MessageId>);

    // On a phone, an open message would cover what happens next.
    let setter = opened.setter();
    use_effect_with(is_playing, move |&is_playing| {
        if is_playing {
            setter.set(None);
        }
    });

    let answer = use_answer(shown.map(|_| query::mesh(*opened)), shown.map(moment));
    let setter = opened.setter();
    let on_activate = Callback::from(move |event: Event| {
        let message = message_at(&event);
        setter.set(message);
        if message.is_some() {
            event.prevent_default();
            event.stop_propagation();
            client.dispatch(Action::Pause);
        }
    });
    Bus { answer: answer.filter(|_| shown.is_some()), opened, on_activate }
}

impl Bus {
    pub fn news(&self) -> Option<News<'_>> {
        let Some(Ok(Some(mesh))) = self.answer.as_deref() else { return None };
        Some(News { mesh, is_message_chosen: self.opened.is_some(), span: SimDuration::ZERO })
    }

    /// Renders the button that closes the open message.
    pub fn close_button(&self) -> Option<Html> {
        let setter = self.opened.setter();
        self.news().filter(|news| news.is_message_chosen).map(|_| {
            html! {
                <button id="close-message" type="button" onclick={move |_| setter.set(None)}>
                    { t!("Close") }
                </button>
            }
        })
    }
}

fn message_at(event: &Event) -> Option<MessageId> {
    let message = event.target_dyn_into::<Element>()?.closest("[data-message]").ok()??;
    MessageId::parse(&message.get_attribute("data-message")?)
}
