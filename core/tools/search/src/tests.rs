//! Tests of the index on a few small documents.

use crate::{Document, Index, Kind, Section};

fn index() -> Index {
    let long =
        format!("{} The backlog overflows. {}", "\u{e9}t\u{e9} ".repeat(90), "x ".repeat(200));
    let texts = [
        ("slots", "A cluster has 16,384 slots."),
        ("verb", "You ask a node, and then you ask again."),
        ("code", "The node at 127.0.0.1:7000 answers ASK while the slot is on its way to another."),
        ("election", "A replica begins the failover."),
        ("chinese", "节点7001是主节点，故障转移之后它有了槽。"),
        ("long", &long),
    ];
    let document = |(url, text): (&str, &str)| Document {
        url: url.to_owned(),
        kind: Kind::Lesson,
        title: "Title".to_owned(),
        summary: String::new(),
        wordings: Vec::new(),
        sections: vec![Section {
            anchor: "here".into(),
            heading: "Here".into(),
            text: text.into(),
        }],
    };
    Index::new(texts.map(document).into())
}

#[test]
fn numbers_codes_synonyms_typos_and_chinese_words_are_found() {
    let index = index();
    for (url, queries) in [
        ("slots", &["16384", "16,384", "why 16k?"][..]),
        ("code", &["ASK", "ask"]),
        ("election", &["slaves", "fail over", "failo", "repilca ", "FailoverException"]),
        ("chinese", &["故障转移", "什么是槽", "7001"]),
    ] {
        for query in queries {
            assert_eq!(index.search(query, 1)[0].url, format!("{url}#here"), "{query}");
        }
    }
}

#[test]
fn stop_words_addresses_and_unknown_words_find_nothing() {
    for query in ["", "what is the", "127.0.0.1:7000", "zebra", "<>&\u{0}"] {
        assert_eq!(index().search(query, 5), [], "{query}");
    }
}

#[test]
fn an_excerpt_is_short_and_marks_the_match() {
    let excerpt = index().search("backlog", 1).remove(0).excerpt;
    let marked: Vec<_> =
        excerpt.iter().filter(|span| span.is_match).map(|span| &span.text).collect();
    assert_eq!(marked, ["backlog"]);
    assert!(excerpt.iter().map(|span| span.text.len()).sum::<usize>() < 230);
}
