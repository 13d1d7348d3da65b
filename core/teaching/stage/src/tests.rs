//! Fixtures for all tests of the crate, and tests of whole figures.

use hashslot_lesson::format::Lesson;
use hashslot_lesson::setup_of;
use hashslot_message::{English, Locale, Pseudo};
use hashslot_sim::Session;
use hashslot_view::scene::{Scene, scene};
use hashslot_view::{Milestones, Stage, is_notable, stage};

use crate::geometry::Size;
use crate::{Columns, Figure, Font, Snapshot, TextMeasure};

const DESKTOP: Size = Size { width: 1020.0, height: 730.0 };
const PHONE: Size = Size { width: 390.0, height: 340.0 };

/// A font in which every character is 0.6 em wide.
pub struct Monospace;

impl TextMeasure for Monospace {
    fn advance(&self, _: Font, _: char) -> f64 {
        0.6
    }
}

/// A test fixture: a cluster's view data after some steps, at the last displayable event.
pub struct Run {
    pub lesson: Lesson,
    pub stage: Stage,
    pub scene: Scene,
}

impl Run {
    pub fn of(masters: u16, replicas: u16, lines: &[&str]) -> Run {
        let source = format!(
            "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A.\nminutes: 1\n\
             misconception: \"M.\"\ncluster: {{ masters: {masters}, replicas: {replicas}, \
             node-timeout: 5s }}\nlayers: keys, clients, opinions, machines, placement\n\
             ---\n\n# T\n\nText.\n"
        );
        let lesson = Lesson::parse("t.md", &source).unwrap();
        let mut session = Session::start(setup_of(&lesson.front)).unwrap();
        for line in lines {
            session.execute(line).unwrap();
        }
        let (world, trace) = (session.world(), session.trace());
        let mut milestones = Milestones::default();
        milestones.read(trace);
        let stage = stage(world);
        let shown = (0..trace.len()).rfind(|&position| trace.get(position).is_some_and(is_notable));
        let until = shown.map_or(0, |position| position + 1);
        let scene = scene((world, trace), &milestones, &stage, until, &[]);
        Run { lesson, stage, scene }
    }

    pub fn snapshot(&self) -> Snapshot<'_> {
        let Run { stage, scene, .. } = self;
        Snapshot { stage, scene, first_port: 7000, cli_at: 7000, is_sandbox: false, key_slots: &[] }
    }

    pub fn columns(&self) -> Columns {
        Columns::of(&self.snapshot(), &self.lesson.front.cluster)
    }

    fn figure(&self, size: Size, locale: &dyn Locale) -> Figure {
        Figure::of(&self.snapshot(), &self.lesson, size, locale)
    }
}

/// The contents of an XML document, unescaped.
#[derive(Default)]
struct Document {
    tags: Vec<String>,
    attributes: Vec<(String, String)>,
    texts: Vec<String>,
}

impl Document {
    /// Panics unless `xml` is one well-formed element.
    fn parse(xml: &str) -> Document {
        let (mut document, mut open) = (Document::default(), Vec::new());
        for part in xml.strip_prefix('<').unwrap().split('<') {
            let (tag, text) = part.split_once('>').unwrap();
            if let Some(name) = tag.strip_prefix('/') {
                assert_eq!(open.pop(), Some(name));
            } else {
                assert_eq!(open.is_empty(), document.tags.is_empty(), "a second root: {tag}");
                let inner = tag.strip_suffix('/').unwrap_or(tag);
                let name = inner.split(' ').next().unwrap();
                document.read_attributes(&inner[name.len()..]);
                document.tags.push(name.to_owned());
                open.extend((inner == tag).then_some(name));
            }
            document.texts.extend((!text.is_empty()).then(|| unescape(text)));
        }
        assert!(open.is_empty(), "not closed: {open:?}");
        document
    }

    fn read_attributes(&mut self, mut rest: &str) {
        let first = self.attributes.len();
        while !rest.is_empty() {
            let (name, after) = rest.strip_prefix(' ').unwrap().split_once("=\"").unwrap();
            let (value, after) = after.split_once('"').unwrap();
            assert!(name.chars().all(|letter| letter.is_ascii_alphabetic() || letter == '-'));
            assert!(self.attributes[first..].iter().all(|(known, _)| known != name), "{name}");
            self.attributes.push((name.to_owned(), unescape(value)));
            rest = after;
        }
    }

    fn values(&self, attribute: &str) -> Vec<&str> {
        let found = self.attributes.iter().filter(|(name, _)| name == attribute);
        found.map(|(_, value)| value.as_str()).collect()
    }

    #[track_caller]
    fn assert_has(&self, texts: &[&str]) {
        for text in texts {
            assert!(self.texts.iter().any(|known| known == text), "{text}: {:?}", self.texts);
        }
    }
}

fn unescape(text: &str) -> String {
    let mut parts = text.split('&');
    let mut plain = parts.next().unwrap().to_owned();
    for (entity, rest) in parts.map(|part| part.split_once(';').unwrap()) {
        let known = [("amp", "&"), ("lt", "<"), ("gt", ">"), ("quot", "\"")];
        plain.extend([known.iter().find(|(name, _)| *name == entity).unwrap().1, rest]);
    }
    plain
}

#[test]
fn a_redirect_is_drawn_with_its_nodes_its_messages_and_its_key() {
    let figure = Run::of(3, 1, &["> SET foo 1"]).figure(DESKTOP, &English);
    let svg = Document::parse(&figure.svg);
    let view_box: Vec<f64> =
        svg.values("viewBox")[0].split(' ').map(|number| number.parse().unwrap()).collect();
    assert_eq!(view_box[2], DESKTOP.width);
    assert!((500.0..DESKTOP.height).contains(&view_box[3]), "{view_box:?}");
    assert_eq!(svg.values("data-port"), ["7000", "7001", "7002", "7003", "7004", "7005"]);
    svg.assert_has(&["foo", "\"1\"", "of 7002", "2 \u{b7} MOVED 12182 :7002", "4 \u{b7} OK"]);
    assert!(svg.values("tabindex").is_empty(), "a static card is no button");
    assert!(figure.text[0].starts_with("6 nodes. Slots 0-5460 belong to 7000."));
    assert_eq!(figure.text[1], "client, connected to 7002.");
    assert_eq!(figure.text[4], "7002 is running, a master. foo \"1\".");
}

#[test]
fn a_failover_is_drawn_at_every_size() {
    let run = Run::of(3, 1, &["$ kill 7001", "$ run until 7004 is master"]);
    for size in [DESKTOP, PHONE] {
        let figure = run.figure(size, &English);
        let svg = Document::parse(&figure.svg);
        assert_eq!(svg.values("data-truth")[..3], ["running", "gone", "running"]);
        assert_eq!(svg.values("data-role")[3..], ["replica", "master", "replica"]);
        assert!(figure.text[3].starts_with("The process of 7001 is stopped; it was a master."));
    }
}

#[test]
fn zones_and_faults_have_labels() {
    let lines = ["$ place 7000 7004 on m1 in zone a", "$ place 7001 on m2", "$ cut 7002 -> 7003"];
    let svg = Document::parse(&Run::of(3, 1, &lines).figure(DESKTOP, &English).svg);
    assert_eq!(svg.values("data-zone"), ["machine m2", "zone a"]);
    svg.assert_has(&["machine m2", "zone a", "cut 7002\u{2192}7003"]);
}

#[test]
fn a_key_that_looks_like_markup_stays_text() {
    let run = Run::of(3, 0, &["> SET </g><script>&lt; '\"onload=\"x'"]);
    let figure = run.figure(DESKTOP, &English);
    let (svg, panel) = (Document::parse(&figure.svg), Document::parse(&figure.placement.unwrap()));
    svg.assert_has(&["</g><script>&lt;"]);
    assert!(svg.values("data-ref").contains(&"key </g><script>&lt;"));
    assert!(svg.values("aria-label").iter().any(|label| label.contains("\"onload=\"x")));
    assert!(panel.values("title")[0].starts_with("</g><script>&lt; is on 700"));
    for document in [svg, panel] {
        assert!(!document.tags.iter().any(|tag| tag == "script"));
        assert!(document.values("onload").is_empty());
    }
}

#[test]
fn only_the_words_of_redis_and_of_the_learner_bypass_the_locale() {
    let run = Run::of(3, 1, &["> SET K 1", "$ kill 7001", "$ run until 7004 is master"]);
    let figure = run.figure(DESKTOP, &Pseudo);
    let documents = [figure.svg, figure.placement.unwrap()].map(|xml| Document::parse(&xml));
    let texts = documents.iter().flat_map(|document| &document.texts).chain(&figure.text);
    // The pseudo-locale accents every lowercase vowel, so a plain vowel means untranslated text.
    let english: Vec<_> = texts.filter(|text| text.contains(['a', 'e', 'i', 'o', 'u'])).collect();
    assert!(english.is_empty(), "{english:?}");
    documents[0].assert_has(&["\u{27e6}m\u{e4}\u{e4}st\u{e9}\u{e9}r\u{27e7}"]);
}

#[test]
fn the_locale_names_the_nodes() {
    struct Hosts;
    impl Locale for Hosts {
        fn node(&self, port: u16) -> String {
            format!("kv-{}", port - 7000)
        }
    }
    let figure =
        Run::of(3, 1, &["$ kill 7001", "$ run until 7004 is master"]).figure(DESKTOP, &Hosts);
    let svg = Document::parse(&figure.svg);
    svg.assert_has(&["kv-0", "of kv-2"]);
    assert!(!svg.texts.iter().chain(&figure.text).any(|text| text.contains("700")));
}
