//! A `look` block: a line that points to a part of the UI, and a button that opens or highlights
//! it.

use hashslot_lesson::format::{Look, LookTarget};
use yew::prelude::*;

use super::open_sight;
use crate::browser::locale::t;
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::model::Action;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub look: Look,
}

#[component]
pub fn LookBlock(props: &Props) -> Html {
    let client = use_lab_client();
    let line = |sight: &LookTarget| {
        html! { <li>{ instruction(*sight) }{ button(*sight, &client) }</li> }
    };
    html! { <ul class="look">{ for props.look.sights.iter().map(line) }</ul> }
}

fn button(sight: LookTarget, client: &LabClient) -> Html {
    let name = match sight {
        LookTarget::Node(_) | LookTarget::Link(..) => t!("Highlight it"),
        LookTarget::Beliefs(_) => t!("Open the node views"),
        LookTarget::Why(_) => t!("Ask why"),
        LookTarget::Events => t!("Open the events"),
        LookTarget::Timeline | LookTarget::Survival => return Html::default(),
    };
    let client = client.clone();
    let on_click = move |_: MouseEvent| {
        client.dispatch(Action::Highlight(vec![sight]));
        open_sight(sight, &client);
    };
    html! { <button class="sight" type="button" onclick={on_click}>{ name }</button> }
}

fn instruction(sight: LookTarget) -> String {
    match sight {
        LookTarget::Node(node) => t!("Look at {node} on the stage.", node),
        LookTarget::Link(one, other) => {
            t!("Look at the line between {one} and {other}.", one, other)
        }
        LookTarget::Beliefs(node) => t!("Look at what {node} believes.", node),
        LookTarget::Why(node) => t!("Look at why {node} is in this state.", node),
        LookTarget::Events => t!("Look at the list of events."),
        LookTarget::Survival => t!("Look below the nodes: what does this cluster survive?"),
        LookTarget::Timeline => {
            t!("Look at the timeline: each mark is a decision. Go back to one.")
        }
    }
}
