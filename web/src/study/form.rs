//! The input forms of the studies. The fields are read on submit.

use std::str::FromStr;

use hashslot_core::analysis::{ClusterSpec, Study};
use hashslot_core::base::SimDuration;
use hashslot_core::node::Version;
use web_sys::Element;
use yew::prelude::*;

use super::work::StudyHandle;

/// The suggested settings: those that matter most in a failure. Any other can be typed.
pub const SETTINGS: [&str; 6] = [
    "cluster-node-timeout",
    "cluster-require-full-coverage",
    "cluster-allow-reads-when-down",
    "cluster-replica-no-failover",
    "min-replicas-to-write",
    "appendonly",
];

/// A submitted form, whose fields are looked up by label.
pub struct FormValues(Element);

/// Renders a form with a submit button. `read` builds the study from the submitted fields.
pub fn form<S: Study + 'static>(
    work: &StudyHandle<S>,
    fields: impl IntoIterator<Item = Html>,
    verb: &'static str,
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
            <button class="primary" type="submit">{ verb }</button>
        </form>
    }
}

pub fn field(label: &'static str, initial: &'static str) -> Html {
    suggesting(label, initial, &[])
}

/// Renders a text field with a list of suggestions.
pub fn suggesting(label: &'static str, initial: &'static str, offers: &[&'static str]) -> Html {
    let list = (!offers.is_empty()).then(|| format!("offers-{}", label.replace(' ', "-")));
    let size = offers.iter().fold(initial.len(), |most, offer| most.max(offer.len())) + 3;
    html! {
        <label>
            { label }
            <input type="text" name={label} ~defaultValue={initial} size={size.to_string()}
                list={list.clone()} autocapitalize="off" spellcheck="false" />
            <datalist id={list}>
                { for offers.iter().map(|&value| html! { <option {value} /> }) }
            </datalist>
        </label>
    }
}

/// Renders a drop-down of (value, label) pairs, with the first selected.
pub fn choice(
    label: &'static str,
    all: impl IntoIterator<Item = (&'static str, &'static str)>,
) -> Html {
    let option = |(place, (value, name)): (usize, (&'static str, &'static str))| {
        html! { <option {value} selected={place == 0}>{ name }</option> }
    };
    let options = all.into_iter().enumerate().map(option);
    html! { <label>{ label }<select name={label}>{ for options }</select></label> }
}

/// The fields that [`FormValues::cluster_spec`] reads.
pub fn cluster_fields() -> [Html; 4] {
    [
        field("Masters", "3"),
        field("Replicas each", "1"),
        field("Node timeout", "2s"),
        choice("Rules of", Version::ALL.map(|it| (it.name(), it.title()))),
    ]
}

impl FormValues {
    pub fn text(&self, label: &str) -> String {
        let field = self.0.query_selector(&format!("[name='{label}']")).ok().flatten();
        let value =
            field.and_then(|it| js_sys::Reflect::get(&it, &"value".into()).ok()?.as_string());
        value.expect("a form reads its own fields").trim().to_owned()
    }

    pub fn number<T: FromStr>(&self, label: &str) -> Result<T, String> {
        self.text(label).parse().map_err(|_| format!("{label}: write a whole number"))
    }

    pub fn span(&self, label: &str) -> Result<SimDuration, String> {
        let text = self.text(label).replace(char::is_whitespace, "");
        text.parse().map_err(|error| format!("{label}: {error}"))
    }

    pub fn cluster_spec(&self) -> Result<ClusterSpec, String> {
        Ok(ClusterSpec {
            masters: self.number("Masters")?,
            replicas: self.number("Replicas each")?,
            node_timeout: self.span("Node timeout")?,
            version: self.text("Rules of").parse().unwrap_or_default(),
            broken_rule: None,
        })
    }
}
