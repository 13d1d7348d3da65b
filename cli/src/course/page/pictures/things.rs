//! The things of the stage, small enough for a card.
//!
//! Their colours are classes of `web/static/css/path.css`, so that they follow the theme. Every `x`
//! is the middle of a thing.

use maud::{Html, html};

/// The classes that colour a thing.
pub const BLUE: &str = "q-a";
pub const PURPLE: &str = "q-b";
pub const TEAL: &str = "q-c";
pub const GREY: &str = "q-grey";
pub const GOLD: &str = "q-gold";
pub const GREEN: &str = "q-shop";
pub const AMBER: &str = "q-doubt";
pub const RED: &str = "q-fault";

pub fn picture(things: Html) -> Html {
    html! { svg.path-picture viewBox="0 0 200 112" aria-hidden="true" { (things) } }
}

/// Draws `things` in a colour, with their origin at `x` and `y`.
pub fn at(x: i32, y: i32, colour: &str, things: Html) -> Html {
    html! { g class=(colour) transform={ "translate(" (x) " " (y) ")" } { (things) } }
}

pub fn master(x: i32, top: i32, colour: &str, keys: i32) -> Html {
    let head = html! { path.q-solid d="M-22 12V5q0-5 5-5h34q5 0 5 5v7z" {} (crown(-12, 2)) };
    server(x, top, colour, keys, head)
}

pub fn replica(x: i32, top: i32, colour: &str, keys: i32) -> Html {
    server(x, top, colour, keys, html! { path.q-card d="M-22 12h44M-16 6h12" {} })
}

fn server(x: i32, top: i32, colour: &str, keys: i32, head: Html) -> Html {
    let card = html! {
        rect.q-card x="-22" width="44" height="36" rx="5" {}
        (head)
        @for key in 0..keys { (tile(-13 + 9 * key, 23, colour)) }
    };
    at(x, top, colour, card)
}

/// A server without details, around its middle.
pub fn small(x: i32, y: i32, colour: &str) -> Html {
    let card = html! {
        rect.q-card x="-15" y="-11" width="30" height="22" rx="4" {}
        path.q-solid d="M-15-3v-4q0-4 4-4h22q4 0 4 4v4z" {}
    };
    at(x, y, colour, card)
}

pub fn crown(x: i32, bottom: i32) -> Html {
    html! { path.q-crown d={ "M" (x - 6) " " (bottom) "l-2-9 5 4 3-6 3 6 5-4-2 9z" } {} }
}

pub fn shop(x: i32, top: i32) -> Html {
    let front = html! {
        path.q-card d="M-13 9V24H13V9" {}
        path.q-solid d={ "M-13 0H13l4 8" ("a4.25 4 0 0 1-8.5 0".repeat(4)) "z" } {}
        path.q-solid d="M-8 15h7v9h-7zM3 15h6v5H3z" {}
    };
    at(x, top, GREEN, front)
}

/// A key or an order, around its middle.
pub fn tile(x: i32, y: i32, colour: &str) -> Html {
    html! { rect.q-solid.(colour) x=(x - 4) y=(y - 4) width="7" height="7" rx="1.5" {} }
}

/// A bubble around the path `sign`.
pub fn bubble(x: i32, y: i32, colour: &str, sign: &str) -> Html {
    let shape = html! {
        path.q-card d="M-8.5 7A11 11 0 1 1-3 10.6L-10 15z" {}
        path.q-line d=(sign) {}
    };
    at(x, y, colour, shape)
}

pub fn question(x: i32, y: i32) -> Html {
    bubble(x, y, AMBER, "M-3.5-3a3.5 3.5 0 1 1 5 3.1Q0 .8 0 2.2M0 6v.1")
}

pub fn cable(path: &str, colour: &str) -> Html {
    html! { path.q-cable.(colour) d=(path) {} }
}

/// A dotted line: a way that something might take.
pub fn way(path: &str) -> Html {
    html! { path.q-way d=(path) {} }
}

pub fn line(path: &str, colour: &str) -> Html {
    html! { path.q-line.(colour) d=(path) {} }
}

/// A server that has stopped.
pub fn stopped(x: i32, top: i32) -> Html {
    html! { (replica(x, top, GREY, 0)) (cross(x, top + 23)) }
}

/// A master whose memory is full.
pub fn full(x: i32, top: i32, colour: &str) -> Html {
    html! {
        (master(x, top, colour, 0))
        @for key in 0..8 { (tile(x - 13 + key % 4 * 9, top + 20 + key / 4 * 9, colour)) }
    }
}

/// A server that shows only its outline, because its state is to be found out.
pub fn unknown(x: i32, y: i32) -> Html {
    html! { g.q-silent { (small(x, y, GREY)) } }
}

/// A machine, a zone or a network around some servers.
pub fn frame(left: i32, top: i32, width: i32, height: i32) -> Html {
    html! { rect.q-way x=(left) y=(top) width=(width) height=(height) rx="8" {} }
}

pub fn wall(x: i32, top: i32, rows: i32) -> Html {
    html! {
        rect.q-wall x=(x - 9) y=(top) width="18" height=(12 * rows) rx="2" {}
        @for row in 0..rows {
            @let joint = 6 + row % 2 * 6;
            path.q-wall d={ "M" (x - 9) " " (top + 12 * row) "h18m-" (joint) " 0v12" } {}
        }
    }
}

/// A customer or a program, around its middle.
pub fn person(x: i32, y: i32, colour: &str) -> Html {
    let shape = html! {
        circle.q-solid cy="-8" r="6" {}
        path.q-solid d="M-11 13q0-13 11-13t11 13z" {}
    };
    at(x, y, colour, shape)
}

pub fn disk(x: i32, y: i32, colour: &str) -> Html {
    let shape = html! {
        path.q-card d="M-13-8V8a13 5 0 0 0 26 0V-8M-13 0a13 5 0 0 0 26 0" {}
        ellipse.q-solid cy="-8" rx="13" ry="5" {}
    };
    at(x, y, colour, shape)
}

pub fn padlock(x: i32, y: i32) -> Html {
    let shape = html! {
        path.q-line d="M-5-3v-4a5 5 0 0 1 10 0v4" {}
        rect.q-solid x="-9" y="-3" width="18" height="14" rx="3" {}
    };
    at(x, y, GOLD, shape)
}

pub fn parcel(x: i32, y: i32) -> Html {
    let shape = html! {
        rect.q-card x="-10" y="-8" width="20" height="16" rx="2" {}
        path.q-solid d="M-3-8h6v8h-6z" {}
    };
    at(x, y, AMBER, shape)
}

pub fn cross(x: i32, y: i32) -> Html {
    at(x, y, RED, html! { path.q-line d="M-6-6L6 6M6-6L-6 6" {} })
}

/// An arrow from left to right, or the other way if `to` is smaller.
pub fn arrow(from: i32, to: i32, y: i32, colour: &str) -> Html {
    let back = if to < from { 5 } else { -5 };
    line(&format!("M{from} {y}H{to}m{back}-4L{to} {y}l{back} 4"), colour)
}

/// A bubble that says that all is well.
pub fn tick(x: i32, y: i32) -> Html {
    bubble(x, y, GREEN, "M-5 0l3.5 4 6.5-8")
}

pub fn alarm(x: i32, y: i32) -> Html {
    bubble(x, y, RED, "M0-5.5V1M0 5.5v.1")
}

pub fn clock(x: i32, y: i32) -> Html {
    bubble(x, y, GREY, "M0-6V0l4 3")
}
