//! The input forms of the studies. The fields are read on submit.

use std::str::FromStr;

use hashslot_analysis::{ClusterSpec, Study};
use hashslot_base::SimDuration;
use hashslot_message::Arg;
use hashslot_node::Version;
use web_sys::Element;
use yew::prelude::*;

use super::field::Field;
use super::work::StudyHandle;
use crate::browser::locale::t;

/// The suggested settings: those that matter most in a failure. Any other can be typed.
pub const SETTINGS: [&str; 6] = [
    "cluster-node-timeout",
    "cluster-require-full-coverage",
    "cluster-allow-reads-when-down",
    "cluster-replica-no-failover",
    "min-replicas-to-write",
    "appendonly",
];

/// A submitted form, whose fields are looked up by name.
pub struct FormValues(Element);

/// Renders a form with a submit button. `read` builds the study from the submitted fields.
pub fn form<S: Study + 'static>(
    work: &StudyHandle<S>,
    fields: impl IntoIterator<Item = Html>,
    submit: String,
    read: impl Fn(&FormValues) -> Result<S, String> + 'static,
) -> Html {
    let work = work.clone();
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        work.begin(read(&FormValues(event.target_unchecked_into())));
    };
    html! {
        <form class="fields" {onsubmit}>
            { for fields }
            <button class="primary" type="submit">{ submit }</button>
        </form>
    }
}

pub fn field(field: Field, initial: &'static str) -> Html {
    suggesting(field, initial, &[])
}

/// Renders a text field with a list of suggestions.
pub fn suggesting(field: Field, initial: &'static str, offers: &[&'static str]) -> Html {
    let list = (!offers.is_empty()).then(|| format!("offers-{}", field.name()));
    let size = offers.iter().fold(initial.len(), |most, offer| most.max(offer.len())) + 3;
    html! {
        <label>
            { field.label() }
            <input type="text" name={field.name()} ~defaultValue={initial} size={size.to_string()}
                list={list.clone()} autocapitalize="off" spellcheck="false" />
            <datalist id={list}>
                { for offers.iter().map(|&value| html! { <option {value} /> }) }
            </datalist>
        </label>
    }
}

/// Renders a drop-down of (value, label) pairs, with the first selected.
pub fn choice(field: Field, all: impl IntoIterator<Item = (&'static str, String)>) -> Html {
    let option = |(place, (value, name)): (usize, (&'static str, String))| {
        html! { <option {value} selected={place == 0}>{ name }</option> }
    };
    let options = all.into_iter().enumerate().map(option);
    html! { <label>{ field.label() }<select name={field.name()}>{ for options }</select></label> }
}

/// The fields that [`FormValues::cluster_spec`] reads.
pub fn cluster_fields() -> [Html; 4] {
    [
        field(Field::Masters, "3"),
        field(Field::Replicas, "1"),
        field(Field::NodeTimeout, "2s"),
        choice(
            Field::Version,
            Version::ALL.map(|version| (version.name(), version.title().to_owned())),
        ),
    ]
}

impl FormValues {
    pub fn text(&self, field: Field) -> String {
        let element = self.0.query_selector(&format!("[name='{}']", field.name())).ok().flatten();
        let value = element
            .and_then(|input| js_sys::Reflect::get(&input, &"value".into()).ok()?.as_string());
        value.expect("a form reads its own fields").trim().to_owned()
    }

    pub fn number<T: FromStr>(&self, field: Field) -> Result<T, String> {
        self.text(field)
            .parse()
            .map_err(|_| t!("{field}: write a whole number", field = field.label()))
    }

    pub fn span(&self, field: Field) -> Result<SimDuration, String> {
        let text = self.text(field).replace(char::is_whitespace, "");
        text.parse().map_err(|error| {
            t!("{field}: {error}", field = field.label(), error = Arg::verbatim(error))
        })
    }

    pub fn cluster_spec(&self) -> Result<ClusterSpec, String> {
        Ok(ClusterSpec {
            masters: self.number(Field::Masters)?,
            replicas: self.number(Field::Replicas)?,
            node_timeout: self.span(Field::NodeTimeout)?,
            version: self.text(Field::Version).parse().unwrap_or_default(),
            broken_rule: None,
        })
    }
}
