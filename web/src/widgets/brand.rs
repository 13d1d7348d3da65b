//! The logo in the header of every page.

use yew::prelude::*;

/// Renders the logo.
pub fn brand(href: Option<String>) -> Html {
    html! {
        <h1 class="brand"><a class="logo" {href}><i /><i /><i /><span>{ "hashslot" }</span></a></h1>
    }
}
