//! The stage with the observed nodes, and the switches of its layers.

use std::rc::Rc;

use hashslot_stage::observed::ObservedCluster;
use yew::prelude::*;

use crate::browser::locale::{self, t};
use crate::widgets::stage::{BrowserFonts, Handlers, Hit, layer_button, on_arrow_key, use_size};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub cluster: ObservedCluster,
}

#[component]
pub fn Stage(Props { cluster }: &Props) -> Html {
    let root = use_node_ref();
    let size = use_size(&root);
    let layers = use_state_eq(ObservedCluster::layers);
    let chosen = use_state_eq(|| None::<u16>);
    let on_node = use_callback(chosen.setter(), |hit: Hit, chosen| chosen.set(Some(hit.port())));
    let on_layers = use_callback(layers.setter(), |chosen, layers| layers.set(chosen));
    let picture = size.map(|size| {
        let layout = Rc::new(cluster.layout(size));
        let drawing = cluster.draw(&layout, *layers, *chosen, locale::current(), &BrowserFonts);
        let handlers = Handlers { on_node: Some(on_node), ..Handlers::default() };
        html! {
            <svg id="stage" class={classes!(drawing.class)} viewBox={drawing.view_box} role="group"
                aria-label={drawing.description} onkeydown={on_arrow_key(&layout)}>
                { handlers.html(drawing.content) }
            </svg>
        }
    });
    let button = |layer| layer_button(layer, *layers, &on_layers);
    html! {
        <div class="stage" ref={root}>
            { picture }
            <div class="layers" role="group" aria-label={t!("What the stage shows")}>
                <span aria-hidden="true">{ t!("Show") }</span>
                { for ObservedCluster::layers().iter().map(button) }
            </div>
        </div>
    }
}
