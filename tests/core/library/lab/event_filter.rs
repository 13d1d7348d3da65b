//! The text search of the event list.

use hashslot_core::lab::{Lab, Request, RequestKind, ResponseKind};
use hashslot_core::view::EventKinds;
use hashslot_message::Pseudo;

#[test]
fn the_filter_searches_the_words_of_the_locale() {
    let mut lab = Lab::new();
    let mut send = |ask| lab.handle_in(Request { id: 1, ask }, || &Pseudo).remove(0).answer;
    send(RequestKind::Open { lesson: "a-master-dies".to_owned() });
    send(RequestKind::Do { line: "$ kill 7001".to_owned() });
    let count = |text: &str| match send(RequestKind::Events {
        kinds: EventKinds::All,
        of: None,
        text: text.into(),
    }) {
        ResponseKind::Events(list) => list.rows.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!(["Yööüü: $ kill", "You: $ kill"].map(count), [1, 0]);
}
