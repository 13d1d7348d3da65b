//! The pictures on the cards of the course page: each question, drawn with the things of the stage.
//!
//! A picture shows the problem and not its answer, and has no words. Its colours are classes of
//! `web/static/css/path.css`, so that it follows the theme. Every `x` is the middle of a thing.

use hashslot_lab::path::PATH;
use maud::{Markup, html};

/// The picture of each question of the [`PATH`].
pub const PICTURES: [fn() -> Markup; PATH.len()] = [
    slots,
    redirects,
    replication,
    gossip,
    failure,
    failover,
    split_brain,
    restart,
    moving_slots,
    own_rules,
];

/// The classes that colour a thing.
const BLUE: &str = "q-a";
const PURPLE: &str = "q-b";
const TEAL: &str = "q-c";
const GREY: &str = "q-grey";
const GOLD: &str = "q-gold";
const GREEN: &str = "q-shop";
const AMBER: &str = "q-doubt";
const RED: &str = "q-fault";

/// One key, and three servers that might have it.
fn slots() -> Markup {
    picture(html! {
        (way("M100 32C100 52 42 44 42 68M100 32V68M100 32C100 52 158 44 158 68"))
        (master(42, 68, BLUE, 4)) (master(100, 68, PURPLE, 4)) (master(158, 68, TEAL, 4))
        g class=(GOLD) transform="translate(100 22)" {
            rect.q-solid x="-19" y="-10" width="38" height="20" rx="5" {}
            path.q-crown d="M-2 0a4.5 4.5 0 1 0 0 .1M-2 0H12V4M7 0V3" {}
        }
        (question(135, 18))
    })
}

/// A request for a purple key is on its way to the blue server.
fn redirects() -> Markup {
    picture(html! {
        (cable("M36 38C36 76 50 82 74 82", GREY))
        (shop(36, 14)) (tile(38, 54, PURPLE)) (tile(53, 77, PURPLE))
        (master(96, 64, BLUE, 4)) (master(160, 64, PURPLE, 4))
        (question(114, 40))
    })
}

/// The master has an order that its replica lacks, and the shop waits.
fn replication() -> Markup {
    picture(html! {
        (cable("M30 38C30 76 36 82 56 82", GREY)) (cable("M100 82H140", BLUE))
        (shop(30, 14)) (master(78, 64, BLUE, 3)) (replica(162, 64, BLUE, 3))
        (tile(92, 87, GOLD)) (tile(118, 82, GOLD))
        (bubble(90, 32, GREEN, "M-5 0l3.5 4 6.5-8")) (question(116, 32))
    })
}

/// One of five servers has news.
fn gossip() -> Markup {
    picture(html! {
        (way("M34 52L90 26 162 34 146 88 74 90 34 52 162 34 74 90 90 26 146 88 34 52"))
        (small(34, 52, AMBER)) (small(90, 26, BLUE)) (small(162, 34, PURPLE))
        (small(146, 88, TEAL)) (small(74, 90, BLUE))
        (bubble(40, 22, AMBER, "M0-5.5V1M0 5.5v.1"))
    })
}

/// A ping that gets no answer.
fn failure() -> Markup {
    picture(html! {
        (cable("M68 76H96", BLUE)) (way("M102 76H130")) (tile(84, 76, BLUE))
        (master(46, 58, BLUE, 4)) g.q-silent { (master(154, 58, PURPLE, 4)) }
        (question(66, 34)) (bubble(168, 34, GREY, "M-5 0h.1M0 0h.1M5 0h.1"))
    })
}

/// A dead master, two replicas and one crown.
fn failover() -> Markup {
    picture(html! {
        (way("M78 28C54 28 44 40 44 66M122 28C146 28 156 40 156 66"))
        (replica(100, 10, GREY, 0)) (line("M94 27l12 12m0-12l-12 12", RED))
        (replica(44, 66, PURPLE, 4)) (replica(156, 66, PURPLE, 4))
        g transform="translate(100 96) scale(1.7)" { (crown(0, 0)) }
        (question(116, 64))
    })
}

/// A wall, and on each side a master that sells the same thing.
fn split_brain() -> Markup {
    picture(html! {
        @for x in [48, 152] {
            (cable(&format!("M{x} 34V68"), PURPLE)) (tile(x, 49, GOLD))
            (shop(x, 10)) (master(x, 68, PURPLE, 3)) (tile(x + 14, 91, GOLD))
        }
        rect.q-wall x="91" y="8" width="18" height="96" rx="2" {}
        @for row in 0..8 {
            path.q-wall d={ "M91 " (8 + 12 * row) "h18m-" (6 + row % 2 * 6) " 0v12" } {}
        }
    })
}

/// A server starts again, beside one that has kept running.
fn restart() -> Markup {
    picture(html! {
        (way("M96 62H134"))
        (line("M27 40A36 36 0 1 1 20 66M25 29l2 11 11-2", GREEN))
        (replica(56, 44, GREY, 0)) (line("M56 60v6m-4-4a6 6 0 1 0 8 0", GREEN))
        (replica(158, 44, TEAL, 4)) (question(118, 40))
    })
}

/// Keys move between two masters while the shop asks for one.
fn moving_slots() -> Markup {
    picture(html! {
        (way("M82 22C56 22 44 40 44 66M118 22C144 22 156 40 156 66"))
        (cable("M66 85H134", BLUE)) (shop(100, 10))
        (master(44, 66, BLUE, 2)) (master(156, 66, TEAL, 1))
        (tile(80, 85, BLUE)) (tile(98, 85, BLUE)) (line("M110 85h14m-5-4l5 4-5 4", BLUE))
        (question(102, 54))
    })
}

/// A balance, with settings of one's own on one side and a master on the other.
fn own_rules() -> Markup {
    picture(html! {
        (line("M20 72H76M124 72H180M48 72V84H152V72", GREY))
        g class=(GREY) { path.q-solid d="M100 84l11 19H89z" {} }
        g class=(AMBER) {
            rect.q-card x="26" y="33" width="44" height="36" rx="5" {}
            (line("M33 42H63M33 51H63M33 60H63", GREY))
            @for (x, y) in [(41, 42), (56, 51), (46, 60)] {
                circle.q-solid cx=(x) cy=(y) r="3.5" {}
            }
        }
        (master(152, 33, BLUE, 4)) (question(102, 42))
    })
}

fn picture(things: Markup) -> Markup {
    html! { svg.path-picture viewBox="0 0 200 112" aria-hidden="true" { (things) } }
}

/// Draws `things` in a colour, with their origin at `x` and `y`.
fn at(x: i32, y: i32, colour: &str, things: Markup) -> Markup {
    html! { g class=(colour) transform={ "translate(" (x) " " (y) ")" } { (things) } }
}

fn master(x: i32, top: i32, colour: &str, keys: i32) -> Markup {
    let head = html! { path.q-solid d="M-22 12V5q0-5 5-5h34q5 0 5 5v7z" {} (crown(-12, 2)) };
    server(x, top, colour, keys, head)
}

fn replica(x: i32, top: i32, colour: &str, keys: i32) -> Markup {
    server(x, top, colour, keys, html! { path.q-card d="M-22 12h44M-16 6h12" {} })
}

fn server(x: i32, top: i32, colour: &str, keys: i32, head: Markup) -> Markup {
    let card = html! {
        rect.q-card x="-22" width="44" height="36" rx="5" {}
        (head)
        @for key in 0..keys { (tile(-13 + 9 * key, 23, colour)) }
    };
    at(x, top, colour, card)
}

/// A server without details, around its middle.
fn small(x: i32, y: i32, colour: &str) -> Markup {
    let card = html! {
        rect.q-card x="-15" y="-11" width="30" height="22" rx="4" {}
        path.q-solid d="M-15-3v-4q0-4 4-4h22q4 0 4 4v4z" {}
    };
    at(x, y, colour, card)
}

fn crown(x: i32, bottom: i32) -> Markup {
    html! { path.q-crown d={ "M" (x - 6) " " (bottom) "l-2-9 5 4 3-6 3 6 5-4-2 9z" } {} }
}

fn shop(x: i32, top: i32) -> Markup {
    let front = html! {
        path.q-card d="M-13 9V24H13V9" {}
        path.q-solid d={ "M-13 0H13l4 8" ("a4.25 4 0 0 1-8.5 0".repeat(4)) "z" } {}
        path.q-solid d="M-8 15h7v9h-7zM3 15h6v5H3z" {}
    };
    at(x, top, GREEN, front)
}

/// A key or an order, around its middle.
fn tile(x: i32, y: i32, colour: &str) -> Markup {
    html! { rect.q-solid.(colour) x=(x - 4) y=(y - 4) width="7" height="7" rx="1.5" {} }
}

/// A bubble around the path `sign`.
fn bubble(x: i32, y: i32, colour: &str, sign: &str) -> Markup {
    let shape = html! {
        path.q-card d="M-8.5 7A11 11 0 1 1-3 10.6L-10 15z" {}
        path.q-line d=(sign) {}
    };
    at(x, y, colour, shape)
}

fn question(x: i32, y: i32) -> Markup {
    bubble(x, y, AMBER, "M-3.5-3a3.5 3.5 0 1 1 5 3.1Q0 .8 0 2.2M0 6v.1")
}

fn cable(path: &str, colour: &str) -> Markup {
    html! { path.q-cable.(colour) d=(path) {} }
}

/// A dotted line: a way that something might take.
fn way(path: &str) -> Markup {
    html! { path.q-way d=(path) {} }
}

fn line(path: &str, colour: &str) -> Markup {
    html! { path.q-line.(colour) d=(path) {} }
}
