//! The posters of the levels.

use hashslot_message::translatable;
use maud::html;

use super::Poster;
use super::things::*;

pub const POSTERS: &[Poster] = &[
    Poster {
        id: "one-server-is-too-small",
        question: translatable!("How do the keys get onto a second server?"),
        things: || {
            html! {
                (full(56, 50, BLUE)) (way("M84 68H116")) (master(144, 50, PURPLE, 0))
                (question(104, 34))
            }
        },
    },
    Poster {
        id: "where-is-my-key",
        question: translatable!("Can you tell where a key will land?"),
        things: || {
            html! {
                (tile(100, 22, GOLD)) (way("M100 30V44")) (cable("M20 54H72", BLUE))
                (cable("M74 54H126", PURPLE)) (cable("M128 54H180", TEAL))
                (small(46, 84, BLUE)) (small(100, 84, PURPLE)) (small(154, 84, TEAL))
                (question(126, 22))
            }
        },
    },
    Poster {
        id: "why-slots",
        question: translatable!("How few keys must move when the cluster grows?"),
        things: || {
            html! {
                (master(36, 14, BLUE, 4)) (master(36, 66, PURPLE, 4))
                (way("M64 34L130 56M64 84L130 66")) (tile(96, 45, BLUE))
                (master(156, 42, TEAL, 0)) (question(112, 92))
            }
        },
    },
    Poster {
        id: "you-are-the-client",
        question: translatable!("Which server should you ask?"),
        things: || {
            html! {
                (person(100, 26, GREY)) (way("M88 42L46 72M100 44V72M112 42L154 72"))
                (small(42, 86, BLUE)) (small(100, 86, PURPLE)) (small(158, 86, TEAL))
                (question(130, 20))
            }
        },
    },
    Poster {
        id: "two-keys-at-once",
        question: translatable!("How can one command use two keys?"),
        things: || {
            html! {
                (person(100, 26, GREY)) (way("M88 42L56 60M112 42L144 60"))
                (master(46, 64, BLUE, 1)) (master(154, 64, TEAL, 1)) (question(102, 78))
            }
        },
    },
    Poster {
        id: "a-server-dies",
        question: translatable!("Who serves the customers of a dead master?"),
        things: || {
            html! {
                (shop(100, 10)) (way("M84 34L54 60M116 34L146 60")) (stopped(50, 62))
                (replica(150, 62, PURPLE, 4)) (question(102, 78))
            }
        },
    },
    Poster {
        id: "why-three-masters",
        question: translatable!("What is the smallest cluster that recovers by itself?"),
        things: || {
            html! {
                (master(46, 18, BLUE, 3)) (stopped(108, 18)) (frame(144, 18, 44, 36))
                (replica(108, 66, PURPLE, 3)) (question(168, 80))
            }
        },
    },
    Poster {
        id: "lose-a-write",
        question: translatable!("You got an OK. Does the replica have your order?"),
        things: || {
            html! {
                (cable("M72 72H128", BLUE)) (master(50, 54, BLUE, 2)) (tile(55, 77, GOLD))
                (replica(150, 54, BLUE, 2)) (tick(64, 26)) (question(160, 28))
            }
        },
    },
    Poster {
        id: "sell-the-seat-twice",
        question: translatable!("What can a split network cost you?"),
        things: || {
            html! {
                (wall(100, 8, 8))
                @for x in [48, 152] {
                    (person(x, 26, GREY)) (tile(x, 50, GOLD)) (master(x, 68, TEAL, 1))
                }
            }
        },
    },
    Poster {
        id: "move-a-slot",
        question: translatable!("Can you move a slot while customers use it?"),
        things: || {
            html! {
                (cable("M66 80H134", BLUE)) (master(44, 62, BLUE, 3))
                (master(156, 62, PURPLE, 0)) (tile(100, 80, BLUE)) (person(84, 28, GREY))
                (person(116, 28, GREY)) (way("M72 42L56 56"))
            }
        },
    },
    Poster {
        id: "the-hot-key",
        question: translatable!("Everybody wants one key. How do you spread the load?"),
        things: || {
            html! {
                @for x in [30, 58, 86] { (person(x, 24, GREY)) } (cable("M58 42V64", RED))
                (master(58, 66, TEAL, 1)) (master(146, 66, BLUE, 4)) (question(150, 34))
            }
        },
    },
    Poster {
        id: "three-machines",
        question: translatable!("Where do six servers go, if any machine may fail?"),
        things: || {
            html! {
                @for (x, colour) in [(40, BLUE), (100, PURPLE), (160, TEAL)] {
                    (frame(x - 24, 36, 48, 68)) (small(x, 55, colour)) (small(x, 85, colour))
                }
                (question(102, 18))
            }
        },
    },
];
