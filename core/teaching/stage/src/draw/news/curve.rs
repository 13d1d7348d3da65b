//! The number of nodes that have the news: now, and as a curve over time.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, Message, message};
use hashslot_view::mesh::{Knowledge, Mesh, MeshNode, News, NewsKind};

use crate::draw::pen::Pen;
use crate::draw::shapes::{group, path, rect};
use crate::geometry::{Rect, px};
use crate::layout::ring::HEADLINE_HEIGHT;
use crate::{Font, Markup, duration};

/// The time axis grows in these steps, so that it seldom moves.
const AXIS_STEP_MS: u64 = 5_000;

/// The colour class of a node that has the news.
pub fn tone(mesh: &Mesh) -> &'static str {
    match mesh.news.map(|news| news.kind) {
        Some(NewsKind::Failure) => "tone-accent",
        Some(NewsKind::Recovered) => "tone-good",
        _ => "tone-warn",
    }
}

/// The count of the nodes that know, and a second sentence on the progress.
pub fn sentences(mesh: &Mesh) -> [Message; 2] {
    let Some(news) = mesh.news else {
        return [message!("There is no news."), message!("Add a node, or stop one.")];
    };
    let node = Arg::Node(news.about);
    let known = mesh.count(Knowledge::Knows);
    let all = mesh.audience();
    let headline = match news.kind {
        NewsKind::Joined => message!("{known} of {all} nodes know {node}.", known, all, node),
        NewsKind::Returned => message!("{known} of {all} know {node} again.", known, all, node),
        NewsKind::Forgotten => {
            message!("{known} of {all} have forgotten {node}.", known, all, node)
        }
        NewsKind::Failure => message!("{known} of {all} mark {node} as FAIL.", known, all, node),
        NewsKind::Recovered => message!("{known} of {all} see {node} as ok.", known, all, node),
        NewsKind::Owner(slot) => {
            message!("{known} of {all} know: {node} owns slot {slot}.", known, all, node, slot)
        }
    };

    let ban = mesh.nodes.iter().filter_map(|node| node.ban).min();
    let progress = match mesh.completed() {
        // No message spreads this news: each node gets a command.
        _ if news.kind == NewsKind::Forgotten => match ban.map(duration) {
            Some(time) => message!("The first ban on gossip ends in {time}.", time),
            None => message!("The ban on gossip has run out."),
        },
        Some(time) if news.kind == NewsKind::Returned => {
            message!("It was back {time} after the FORGET.", time = duration(time))
        }
        Some(time) if time.millis() < 100 => message!("The last one learned it at once."),
        Some(time) => message!("The last one learned it after {time}.", time = duration(time)),
        None if news.kind == NewsKind::Failure => {
            message!(
                "Nodes that suspect it (PFAIL): {count}.",
                count = mesh.count(Knowledge::Suspects)
            )
        }
        None if news.kind == NewsKind::Joined && known == 0 => {
            message!("Nobody has heard of it yet.")
        }
        None => message!("The news is {time} old.", time = duration(news.age)),
    };
    [headline, progress]
}

pub fn draw(pen: Pen, mesh: &Mesh, area: Rect, span: SimDuration) -> Markup {
    let inner = area.grown(-12.0);
    let [headline, progress] = sentences(mesh);
    let plot = Rect { top: area.top + HEADLINE_HEIGHT + 8.0, bottom: inner.bottom - 18.0, ..inner };
    let news = mesh.news.filter(|_| plot.height() > 20.0);

    // The filled nodes are those that still know, so the count of the others has another colour.
    let is_forgotten = mesh.news.is_some_and(|news| news.kind == NewsKind::Forgotten);
    group(&["spread", "card-shape", if is_forgotten { "tone-text" } else { tone(mesh) }])
        .decorative()
        .child(rect("frame", area, 11.0))
        .child(pen.line(&headline, Font::Bold, inner.row(-2.0, 19.0), "toned"))
        .child(pen.line(&progress, Font::Sans, inner.row(23.0, 14.0), ""))
        .child(news.map(|news| chart(pen, mesh, news, plot, span)))
        .into()
}

fn chart(pen: Pen, mesh: &Mesh, news: News, plot: Rect, span: SimDuration) -> Markup {
    let needed = mesh.completed().unwrap_or(news.age).millis().max(1);
    let span_ms = match needed <= span.millis() {
        true => span.millis(),
        false => needed.next_multiple_of(AXIS_STEP_MS),
    };
    let steps = |time_of| staircase(mesh, time_of, plot, news.age.millis(), span_ms);

    let labels = plot.row(plot.height() + 7.0, 12.0);
    let end = Message::verbatim(duration(SimDuration::from_millis(span_ms)));
    let has_suspicions = mesh.nodes.iter().any(|node| node.suspected.is_some());
    let suspicions = has_suspicions.then(|| {
        group(&["suspicions", "tone-warn"])
            .child(path(&["line"], steps(|node| node.suspected.or(node.learned))))
            .child(pen.line(&message!("dashed: PFAIL"), Font::Sans, labels, "middle toned"))
    });

    Markup::List(vec![
        path(&["axis"], format!("M{} {}H{}", px(plot.left), px(plot.bottom), px(plot.right)))
            .into(),
        suspicions.into(),
        path(&["line"], steps(|node| node.learned)).into(),
        pen.line(&Message::verbatim("0 s"), Font::Sans, labels, "faint"),
        pen.line(&end, Font::Sans, labels, "end faint"),
    ])
}

/// The outline of a curve that rises by one node at each node's time, and ends at `now_ms`.
fn staircase(
    mesh: &Mesh,
    time_of: fn(&MeshNode) -> Option<SimDuration>,
    plot: Rect,
    now_ms: u64,
    span_ms: u64,
) -> String {
    let x = |millis: u64| px(plot.x_at(millis.min(span_ms) as f64 / span_ms as f64));
    let mut times: Vec<u64> =
        mesh.nodes.iter().filter_map(time_of).map(SimDuration::millis).collect();
    times.sort_unstable();

    let rise = plot.height() / mesh.audience().max(1) as f64;
    let mut outline = format!("M{} {}", x(0), px(plot.bottom));
    for (time, count) in times.into_iter().zip(1..) {
        outline += &format!("H{}V{}", x(time), px(plot.bottom - rise * f64::from(count)));
    }
    outline + "H" + &x(now_ms)
}
