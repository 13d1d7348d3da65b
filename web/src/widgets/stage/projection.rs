//! The scale of the stage: enlarged on a projector, and reduced on a phone that is zoomed in.

use gloo::utils::document_element;
use hashslot_stage::geometry::Size;
use hashslot_view::{Layer, Layers};

use crate::lab::ViewState;

/// The screen for which `projector.css` gives its lengths.
const SCREEN: Size = Size { width: 1280.0, height: 720.0 };
/// The enlargement on that screen, which gives the smallest labels 20 px.
const ZOOM: f64 = 1.8;
/// The least window in which a small cluster has cards. A phone at 200 % has half of it.
const WINDOW_MIN: Size = Size { width: 320.0, height: 300.0 };
/// The window for which a smaller one is laid out, so that its cards have rows.
const PHONE: Size = Size { width: 390.0, height: 340.0 };

/// The size to lay out for a stage of `size`, and the factor by which it is then scaled.
///
/// The factor depends on the window alone, so that labels keep their size when a heading, a frame
/// or a second side takes room from the stage.
pub fn of(size: Option<Size>, is_projected: bool) -> (Option<Size>, Option<f64>) {
    let viewport = document_element();
    let share_of = |whole: Size| {
        let across = f64::from(viewport.client_width()) / whole.width;
        across.min(f64::from(viewport.client_height()) / whole.height)
    };
    let zoom = match is_projected {
        true => Some((ZOOM * share_of(SCREEN)).max(1.0)),
        false => (share_of(WINDOW_MIN) < 1.0).then(|| share_of(PHONE)),
    };
    let Some((Size { width, height }, zoom)) = size.zip(zoom) else { return (size, None) };

    let size = Size { width: (width / zoom).round(), height: (height / zoom).round() };
    (Some(size), Some(zoom))
}

/// The layers to draw. While the nodes act among themselves, they get the room of the clients.
pub fn layers(chosen: Layers, shown: Option<&ViewState>) -> Layers {
    let presented = shown.filter(|shown| shown.turn.is_some() && shown.task().is_none());
    let moment = presented.and_then(|shown| shown.picture.scene.moment.as_ref());
    let is_of_cluster = moment.is_some_and(|moment| moment.is_of_cluster);

    let is_left_out =
        |layer: &Layer| is_of_cluster && matches!(layer, Layer::Clients | Layer::Shop);
    Layer::ALL.into_iter().filter(|layer| chosen.has(*layer) && !is_left_out(layer)).collect()
}
