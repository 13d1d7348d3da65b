//! The stage on a projector: a small stage, enlarged.

use hashslot_base::{Layer, Layers};
use hashslot_stage::geometry::Size;

use crate::lab::ViewState;

/// The least size of the layout. On a screen of 1280x720, its smallest labels get 20 px.
const SMALLEST: Size = Size { width: 700.0, height: 330.0 };

/// The size to lay out for a stage of `size`, and the factor by which it is then enlarged.
/// `is_side` says that it is one of two, which share the width.
pub fn of(size: Option<Size>, is_projected: bool, is_side: bool) -> (Option<Size>, Option<f64>) {
    let Some(Size { width, height }) = size.filter(|_| is_projected) else { return (size, None) };
    let least_width = if is_side { SMALLEST.width / 2.0 } else { SMALLEST.width };
    let zoom = (width / least_width).min(height / SMALLEST.height).max(1.0);
    let size = Size { width: (width / zoom).round(), height: (height / zoom).round() };
    (Some(size), Some(zoom))
}

/// The layers to draw. While the nodes act among themselves, they get the room of the clients.
pub fn layers(chosen: Layers, shown: Option<&ViewState>) -> Layers {
    let presented = shown.filter(|shown| shown.turn.is_some() && shown.level.is_none());
    let moment = presented.and_then(|shown| shown.scene.moment.as_ref());
    let is_of_cluster = moment.is_some_and(|moment| moment.is_of_cluster);

    let is_left_out =
        |layer: &Layer| is_of_cluster && matches!(layer, Layer::Clients | Layer::Shop);
    Layer::ALL.into_iter().filter(|layer| chosen.has(*layer) && !is_left_out(layer)).collect()
}
