//! The stage of an open incident or call: the usual picture, with only what replies have shown.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_lab::menu::Target;
use hashslot_stage::KnownCluster;
use yew::prelude::*;

use crate::browser::locale::{self, t};
use crate::lab::{Lesson, ViewState};
use crate::widgets::stage::{BrowserFonts, Handlers, Hit, OpenMenu, on_arrow_key, use_size};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Rc<ViewState>,
    pub lesson: Arc<Lesson>,
}

#[component]
pub fn KnownNodes(Props { shown, lesson }: &Props) -> Html {
    let root = use_node_ref();
    let size = use_size(&root);
    let open = use_state_eq(|| None::<Target>);
    let on_node =
        use_callback(open.setter(), |hit: Hit, open| open.set(Some(Target::Node(hit.port()))));
    let Some(nodes) = shown.known_nodes() else { return Html::default() };

    let shards = shown.call().map_or(&[][..], |call| &call.shards);
    let cluster = KnownCluster { nodes, shop: shown.picture.scene.shop.as_ref(), shards };
    let picture = size.map(|size| {
        let layout = Rc::new(cluster.layout(size));
        let drawing = cluster.draw(&layout, locale::current(), &BrowserFonts);
        let handlers = Handlers { on_node: Some(on_node), ..Handlers::default() };
        html! {
            <svg id="stage" class={classes!(drawing.class)} viewBox={drawing.view_box} role="group"
                aria-label={drawing.description} onkeydown={on_arrow_key(&layout)}>
                { handlers.html(drawing.content) }
            </svg>
        }
    });

    let which = open.filter(|_| shown.incident().is_none_or(|it| !it.has_ended()));
    let on_open = Callback::from(move |which| open.set(which));
    html! {
        <section class="stage known" aria-label={t!("What you have found out")} ref={root}>
            { picture }
            if let Some(which) = which {
                <OpenMenu {which} shown={shown.clone()} lesson={lesson.clone()} {on_open} />
            }
        </section>
    }
}
