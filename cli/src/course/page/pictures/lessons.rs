//! The posters of the lessons beyond the course.

use hashslot_message::translatable;
use maud::html;

use super::Poster;
use super::things::*;

pub const POSTERS: &[Poster] = &[
    Poster {
        id: "from-outside",
        question: translatable!("Why does a program reach the first container, and then hang?"),
        things: || {
            html! {
                (frame(76, 8, 116, 96)) (person(24, 58, GREY))
                (way("M40 52L88 34M40 64L68 76")) (cross(76, 80)) (master(112, 18, BLUE, 3))
                (master(158, 60, TEAL, 4)) (question(36, 24))
            }
        },
    },
    Poster {
        id: "planned-failover",
        question: translatable!("Can you take a master out without one customer noticing?"),
        things: || {
            html! {
                (cable("M100 30C100 50 50 40 50 62", GREY)) (shop(100, 8))
                (master(50, 62, PURPLE, 4)) (replica(150, 62, PURPLE, 4))
                (arrow(82, 118, 73, PURPLE)) (arrow(118, 82, 88, PURPLE)) (question(160, 36))
            }
        },
    },
    Poster {
        id: "growing-and-shrinking",
        question: translatable!("How do you give a rented server back, and keep its orders?"),
        things: || {
            html! {
                (master(36, 14, BLUE, 3)) (master(36, 66, PURPLE, 3))
                (way("M64 34L124 56M64 84L124 66")) (frame(126, 32, 60, 58))
                (master(156, 46, TEAL, 4)) (tile(96, 46, TEAL)) (tile(96, 75, TEAL))
                (question(180, 18))
            }
        },
    },
    Poster {
        id: "open-slots",
        question: translatable!("The reshard has stopped halfway. How do you finish it?"),
        things: || {
            html! {
                (cable("M66 72H134", BLUE)) (master(44, 52, BLUE, 2))
                (master(156, 52, PURPLE, 0)) (tile(143, 75, BLUE)) (tile(84, 72, BLUE))
                (cross(104, 72)) (question(102, 34))
            }
        },
    },
    Poster {
        id: "restart-and-persistence",
        question: translatable!("Does a master with a replica still need a disk?"),
        things: || {
            html! {
                (cable("M78 38H122", BLUE)) (master(56, 20, BLUE, 4))
                (replica(144, 20, BLUE, 4)) (way("M56 60V72")) (disk(56, 88, GREY))
                (question(92, 82))
            }
        },
    },
    Poster {
        id: "security",
        question: translatable!("Does the password keep the stranger out? And whom else?"),
        things: || {
            html! {
                (person(24, 66, RED)) (way("M42 66H56")) (cable("M112 68H146", PURPLE))
                (master(90, 50, PURPLE, 4)) (replica(168, 50, PURPLE, 4)) (padlock(68, 70))
                (question(132, 32))
            }
        },
    },
    Poster {
        id: "monitoring-and-backup",
        question: translatable!("You restore the backup. Why are the keys gone again?"),
        things: || {
            html! {
                (disk(28, 66, GOLD)) (arrow(48, 68, 66, GOLD)) (cable("M118 66H146", BLUE))
                (master(96, 48, BLUE, 1)) (replica(168, 48, BLUE, 0)) (question(134, 30))
            }
        },
    },
    Poster {
        id: "endless-resync",
        question: translatable!("Why does this replica start its copy again and again?"),
        things: || {
            html! {
                (cable("M66 78H134", PURPLE)) (full(44, 60, PURPLE))
                (replica(156, 60, PURPLE, 0)) @for x in [76, 86, 96] { (tile(x, 78, GOLD)) }
                (line("M156 52C150 14 62 14 50 44m-3-9l3 9 8-4", RED)) (question(104, 48))
            }
        },
    },
    Poster {
        id: "machines-and-zones",
        question: translatable!("Each zone has every key. Why does one power cut close the shop?"),
        things: || {
            html! {
                (frame(12, 8, 76, 96)) (frame(112, 8, 76, 96)) (stopped(50, 15))
                (stopped(50, 61)) (replica(142, 15, BLUE, 4)) (replica(142, 61, PURPLE, 4))
                (question(178, 54))
            }
        },
    },
    Poster {
        id: "new-addresses",
        question: translatable!("The servers have new addresses. Do they find each other?"),
        things: || {
            html! {
                (frame(18, 10, 52, 42)) (frame(130, 10, 52, 42))
                (way("M64 66L126 38M136 66L74 38")) (master(44, 66, PURPLE, 4))
                (replica(156, 66, PURPLE, 3)) (question(102, 82))
            }
        },
    },
    Poster {
        id: "troubleshooting",
        question: translatable!("The monitor is green. Why can customers not order?"),
        things: || {
            html! {
                (shop(30, 14)) (way("M48 36L80 62M48 28L140 60")) (cross(110, 50))
                (master(92, 66, BLUE, 4)) (master(160, 66, PURPLE, 4)) (tick(174, 36))
                (alarm(28, 66))
            }
        },
    },
    Poster {
        id: "rolling-upgrade",
        question: translatable!("Every server needs the new version. Which one goes first?"),
        things: || {
            html! {
                (cable("M72 76H128", TEAL)) (master(50, 58, TEAL, 4))
                (replica(150, 58, TEAL, 4)) (way("M86 28L58 46M114 28L146 50"))
                (bubble(100, 24, GREEN, "M0 6V-6m-5 5l5-5 5 5")) (question(132, 18))
            }
        },
    },
    Poster {
        id: "sentinel",
        question: translatable!("Without a cluster, who replaces a dead master?"),
        things: || {
            html! {
                (way("M50 32V62M100 32L60 62M150 32L72 64"))
                @for x in [50, 100, 150] { (small(x, 22, AMBER)) } (stopped(50, 64))
                (replica(140, 64, BLUE, 4)) (question(178, 58))
            }
        },
    },
    Poster {
        id: "data-types",
        question: translatable!("What happens when one key outgrows its server?"),
        things: || {
            html! {
                @for x in [76, 100, 124] { (person(x, 24, GREY)) } (cable("M100 42V64", GOLD))
                (master(38, 66, BLUE, 0)) (full(100, 66, PURPLE)) (master(162, 66, TEAL, 0))
                (question(160, 34))
            }
        },
    },
    Poster {
        id: "transactions-and-scripts",
        question: translatable!("How can the last packet of tea be sold twice?"),
        things: || {
            html! {
                (person(28, 70, GREY)) (person(172, 70, GREY)) (arrow(46, 70, 72, GOLD))
                (arrow(154, 130, 72, GOLD)) (master(100, 54, TEAL, 1)) (tick(38, 34))
                (tick(180, 34))
            }
        },
    },
    Poster {
        id: "pubsub-and-streams",
        question: translatable!("Where does an order go while the warehouse is not listening?"),
        things: || {
            html! {
                (shop(26, 52)) (cable("M42 66H72", GREY)) (master(94, 48, BLUE, 0))
                (way("M120 66H152")) (tile(56, 66, GOLD)) (tile(136, 82, GOLD))
                g.q-silent { (parcel(172, 66)) } (question(144, 36))
            }
        },
    },
    Poster {
        id: "caches",
        question: translatable!("Why does the cache charge Ann the old price?"),
        things: || {
            html! {
                (person(28, 68, GREY)) (arrow(70, 46, 70, BLUE)) (master(98, 52, BLUE, 1))
                (way("M124 70H150")) (disk(168, 70, PURPLE)) (tile(168, 48, GOLD))
                (clock(114, 28)) (question(38, 32))
            }
        },
    },
    Poster {
        id: "locks",
        question: translatable!("How can two workers hold the same lock?"),
        things: || {
            html! {
                (person(30, 44, BLUE)) (padlock(56, 48)) (person(170, 44, TEAL))
                (padlock(144, 48)) (way("M42 66L72 88M158 66L128 88")) (parcel(86, 90))
                (parcel(114, 90)) (question(102, 40))
            }
        },
    },
    Poster {
        id: "memory",
        question: translatable!("The server is full. Should it refuse orders, or drop keys?"),
        things: || {
            html! {
                (shop(28, 54)) (cable("M44 68H80", GREY)) (tile(56, 68, GOLD))
                (tile(69, 68, GOLD)) (full(104, 50, TEAL)) (way("M130 70Q160 70 164 88"))
                (tile(165, 96, TEAL)) (question(140, 32))
            }
        },
    },
    Poster {
        id: "clients-in-production",
        question: translatable!("A payment gets no answer. May you send it again?"),
        things: || {
            html! {
                (person(30, 70, GREY)) (arrow(52, 130, 62, GOLD)) (way("M130 80H98"))
                (cross(88, 80)) (master(160, 52, PURPLE, 3)) (clock(38, 32))
                (question(92, 34))
            }
        },
    },
];
