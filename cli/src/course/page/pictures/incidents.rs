//! The posters of the incidents. Each shows only what the caller sees, since the cause is hidden.

use hashslot_message::translatable;
use maud::{Html, html};

use super::Poster;
use super::things::*;

pub const POSTERS: &[Poster] = &[
    Poster {
        id: "after-the-sale",
        question: translatable!("Why can a third of the customers not order?"),
        things: || {
            html! {
                (person(24, 64, GREY)) (person(52, 64, GREY)) (person(80, 64, RED))
                (alarm(88, 28)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "safe-last-month",
        question: translatable!("Nobody has moved a server. Why can one machine close the shop?"),
        things: || {
            html! {
                (shop(44, 58)) (clock(34, 30)) (alarm(72, 38)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "still-full",
        question: translatable!("There are two more servers. Why do new photos not fit?"),
        things: || {
            html! {
                (person(28, 68, GREY)) @for x in [52, 63, 74] { (tile(x, 70, GOLD)) }
                (cross(94, 70)) (alarm(38, 32)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "the-new-shop",
        question: translatable!("It passed every test. Why do most customers get an error?"),
        things: || {
            html! {
                (shop(52, 14)) (person(24, 78, GREY)) (person(52, 78, RED))
                (person(80, 78, RED)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "two-programs",
        question: translatable!("Why do both programs fail since their last start?"),
        things: || {
            html! {
                (shop(34, 22)) (alarm(72, 28)) (parcel(34, 82)) (alarm(72, 76))
                (hidden_cluster())
            }
        },
    },
    Poster {
        id: "nothing-goes-into-the-cart",
        question: translatable!("Why can customers see their carts, but not change them?"),
        things: || {
            html! {
                (person(26, 62, GREY)) (arrow(96, 48, 50, GREEN)) (arrow(48, 80, 74, GOLD))
                (cross(94, 74)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "no-new-orders",
        question: translatable!("How do you get new orders in, and keep the old ones?"),
        things: || {
            html! {
                (shop(30, 50)) (cable("M46 64H84", GREY)) (tile(58, 64, GOLD))
                (tile(71, 64, GOLD)) (cross(96, 64)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "too-many-redirects",
        question: translatable!("Why does the library give up on some new customers?"),
        things: || {
            html! {
                (person(54, 58, GREY)) (line("M30 34A34 34 0 1 1 20 58M28 24l2 10 10-2", RED))
                (hidden_cluster())
            }
        },
    },
    Poster {
        id: "the-shop-freezes",
        question: translatable!("Why do some pages need seconds, again and again?"),
        things: || {
            html! {
                (shop(52, 66)) (clock(24, 42)) (clock(54, 32)) (clock(84, 42))
                (hidden_cluster())
            }
        },
    },
    Poster {
        id: "my-old-name",
        question: translatable!("Why does the website ignore a change, without any error?"),
        things: || {
            html! {
                (person(26, 66, GREY)) (arrow(48, 98, 54, GOLD)) (tile(70, 43, GOLD))
                (arrow(98, 48, 76, GREY)) (tile(74, 88, GREY)) (question(32, 28))
                (hidden_cluster())
            }
        },
    },
    Poster {
        id: "after-the-power-cut",
        question: translatable!("Five of six nodes are running. Why does nothing work?"),
        things: || {
            html! {
                (line("M42 22L24 60h20L34 92", AMBER)) (shop(78, 56)) (alarm(86, 32))
                (hidden_cluster())
            }
        },
    },
    Poster {
        id: "the-alarm-since-friday",
        question: translatable!("No customer has noticed. What is the monitor warning of?"),
        things: || {
            html! {
                (shop(34, 60)) (tick(42, 34)) (clock(82, 74)) (alarm(86, 42))
                (hidden_cluster())
            }
        },
    },
    Poster {
        id: "after-the-night-update",
        question: translatable!("All pods say that they are fine. Why do some orders fail?"),
        things: || {
            html! {
                (person(28, 68, RED)) (alarm(36, 32)) (tick(86, 26)) (tick(86, 56))
                (tick(86, 86)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "paid-but-no-order",
        question: translatable!("The shop confirmed the order. Where is it now?"),
        things: || {
            html! {
                (person(28, 70, GREY)) (tick(36, 34)) g.q-silent { (parcel(76, 72)) }
                (question(86, 42)) (hidden_cluster())
            }
        },
    },
    Poster {
        id: "it-worked-in-the-test",
        question: translatable!("The master is dead. Why does no Sentinel act?"),
        things: || {
            html! {
                (stopped(52, 56)) (clock(68, 30)) (hidden_cluster())
            }
        },
    },
];

/// The cluster, of which nothing is known yet.
fn hidden_cluster() -> Html {
    html! { @for x in [134, 172] { @for y in [26, 56, 86] { (unknown(x, y)) } } }
}
