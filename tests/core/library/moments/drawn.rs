//! Plays lessons in the lab, and draws what it shows on the pure stage, as the page does.

use hashslot_lab::request::{
    CursorRequest, Inspection, LessonRequest, OpenRequest, PlayRequest, QueryRequest,
};
use hashslot_lab::task::TaskRequest;
use hashslot_lab::{Lab, Request, RequestKind, ResponseKind, ViewState};
use hashslot_lesson::format::{Block, Lesson, Predict};
use hashslot_lesson::{Pause, RunnerRequest};
use hashslot_message::English;
use hashslot_sim::Session;
use hashslot_stage::geometry::{Rect, Size};
use hashslot_stage::markup::{Attribute, Element};
use hashslot_stage::{
    Cover, EstimatedWidths, LayoutPlan, Markup, News, Picture, Snapshot, Sources, StageSetup,
    visible_messages,
};
use hashslot_view::{Direction, Filter, Layer};

/// The sizes of a lesson's stage in windows of 1366x768 and 390x844.
pub const DESKTOP: Size = Size { width: 946.0, height: 570.0 };
pub const PHONE: Size = Size { width: 390.0, height: 340.0 };

/// A lab with an open lesson, and the state that it has shown last.
pub struct Viewer {
    pub lab: Lab,
    pub lesson: Lesson,
    pub shown: ViewState,
}

impl Viewer {
    pub fn open(source: &str) -> Viewer {
        let mut lab = Lab::new();
        let open = OpenRequest::Text { file: "t.md".to_owned(), source: source.to_owned() };
        let shown = state_in(answer(&mut lab, open.into()));
        Viewer { lab, lesson: Lesson::parse("t.md", source).unwrap(), shown }
    }

    /// Runs `lines` on a cluster with these layers, and rewinds to the start.
    pub fn of_run(cluster: &str, layers: &str, lines: &[impl AsRef<str>]) -> Viewer {
        let mut viewer = Viewer::open(&format!(
            "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A.\nminutes: 1\nmisconception: M\n\
             layers: {layers}\ncluster: {{ {cluster} }}\n---\n\n# T\n\nText.\n"
        ));
        for line in lines {
            // A random line may be refused.
            answer(&mut viewer.lab, PlayRequest::line(line.as_ref()).into());
            viewer.ask(CursorRequest::CatchUp);
        }
        while viewer.shown.now.is_some() {
            viewer.ask(CursorRequest::Step { direction: Direction::Back, filter: Filter::Moments });
        }
        viewer
    }

    /// Opens this lab's link in another one.
    pub fn reopened(&mut self) -> Viewer {
        let ResponseKind::Link { text: source } = answer(&mut self.lab, QueryRequest::Link.into())
        else {
            panic!()
        };
        let mut lab = Lab::new();
        let shown =
            state_in(answer(&mut lab, OpenRequest::Text { file: String::new(), source }.into()));
        Viewer { lab, lesson: self.lesson.clone(), shown }
    }

    pub fn ask(&mut self, request: impl Into<RequestKind>) {
        let request = request.into();
        self.shown = state_in(answer(&mut self.lab, request));
    }

    /// Sends a request whose response is not a state.
    pub fn query(&mut self, request: impl Into<RequestKind>) -> ResponseKind {
        let request = request.into();
        answer(&mut self.lab, request)
    }

    pub fn session(&self) -> &Session {
        self.lab.player().unwrap().session()
    }

    pub fn step(&mut self, direction: Direction) {
        self.ask(CursorRequest::Step { direction, filter: Filter::Story });
    }

    /// Presses Step until the end of the run, and calls `look` after each press.
    pub fn step_through(&mut self, mut look: impl FnMut(&mut Viewer)) {
        while !self.shown.is_present {
            self.step(Direction::Forward);
            look(self);
        }
    }

    /// Plays the whole lesson, and calls `look` at each frame of playback and at each question.
    pub fn play(&mut self, mut look: impl FnMut(&mut Viewer, Option<&Predict>)) {
        loop {
            while !self.shown.is_caught_up {
                let before = self.shown.elapsed;
                self.ask(CursorRequest::Advance);
                assert!(self.shown.elapsed >= before, "the clock turns back: {}", self.caption());
                look(self, None);
            }
            let next: RequestKind = match self.shown.lesson.ask {
                RunnerRequest::Done => return,
                _ if self.shown.lesson.pause == Pause::Away => PlayRequest::BackToLesson.into(),
                RunnerRequest::Task { .. } => TaskRequest::Skip.into(),
                RunnerRequest::Predict { block } => {
                    let Block::Predict(predict) = self.lesson.blocks[block].clone() else {
                        unreachable!()
                    };
                    look(self, Some(&predict));
                    LessonRequest::Choose(0).into()
                }
                RunnerRequest::Quiz { .. } => LessonRequest::ChooseAll(vec![0]).into(),
                RunnerRequest::Perform { .. } => {
                    LessonRequest::RunBlock(self.shown.lesson.block).into()
                }
                _ => LessonRequest::Continue.into(),
            };
            self.ask(next);
        }
    }

    pub fn caption(&self) -> String {
        self.shown.picture.scene.moment.as_ref().map(|it| it.caption.english()).unwrap_or_default()
    }

    pub fn snapshot(&self) -> Snapshot<'_> {
        let ViewState { picture, ports, cli_at, .. } = &self.shown;
        let hashslot_lab::Picture { stage, scene, .. } = picture;
        let first_port = ports.first().copied().unwrap_or_default();
        Snapshot { stage, scene, first_port, cli_at: *cli_at, is_sandbox: false, key_slots: &[] }
    }

    pub fn cover(&self, predict: &Predict) -> Cover {
        let hidden = self.shown.present.saturating_sub(self.shown.elapsed);
        Cover::at_question(predict, &self.snapshot(), hidden)
    }

    /// Whether a `look` block has left this node out, so that it has no card.
    pub fn hides(&self, port: u16) -> bool {
        let framing = self.lesson.framing_at(self.shown.lesson.block);
        let kept = framing.map_or(&[][..], |framing| &framing.nodes);
        !kept.is_empty() && kept.iter().all(|it| it.number() != port)
    }

    /// Draws the cards.
    pub fn draw(&self, size: Size, cover: Option<&Cover>) -> Part {
        self.draw_with(size, cover, None)
    }

    /// Draws the ring if there is `news`, and else the columns.
    fn draw_with(&self, size: Size, cover: Option<&Cover>, news: Option<News>) -> Part {
        let (mut setup, snapshot) = (StageSetup::of(&self.lesson, false), self.snapshot());
        setup.layers =
            setup.layers.iter().filter(|&it| it != Layer::Mesh || news.is_some()).collect();
        let framing = self.lesson.framing_at(self.shown.lesson.block);
        let plan = LayoutPlan::of(&snapshot, &setup.founding, setup.needs, setup.layers)
            .limited_to(framing.map_or(&[], |framing| &framing.nodes));
        let (layout, staging) = (plan.layout(size), (&self.lesson.front.staging, setup.layers));
        let sources = Sources {
            messages: &visible_messages(&self.shown.picture.scene, setup.layers),
            cover,
            news,
            ..Sources::new(&snapshot, staging, &layout, &English, &EstimatedWidths)
        };
        Part::root(&Picture::of(&sources).draw(&sources).content)
    }

    pub fn card_areas(&self, size: Size) -> Vec<Rect> {
        let area = |card: &Part| {
            let corner = card.get(Attribute::Transform).split(['(', ' ', ')']);
            let corner: Vec<f64> = corner.filter_map(|word| word.parse().ok()).collect();
            let extent = |name| card.all("frame")[0].get(name).parse().unwrap();
            Rect::at(corner[0], corner[1], extent(Attribute::Width), extent(Attribute::Height))
        };
        self.draw(size, None).all("node").into_iter().map(area).collect()
    }

    /// Draws the mesh, if the lesson begins with it.
    pub fn draw_mesh(&mut self, size: Size) -> Option<Part> {
        self.lesson.layers().has(Layer::Mesh).then_some(())?;
        let ResponseKind::Mesh(mesh) = answer(&mut self.lab, Inspection::Mesh(None).into()) else {
            unreachable!()
        };
        let news = News { mesh: &*mesh?, is_message_chosen: false, span: Default::default() };
        Some(self.draw_with(size, None, Some(news)))
    }
}

fn answer(lab: &mut Lab, ask: RequestKind) -> ResponseKind {
    lab.handle(Request { id: 1, ask }).pop().unwrap().answer
}

fn state_in(answer: ResponseKind) -> ViewState {
    match answer {
        ResponseKind::Shown(shown)
        | ResponseKind::Opened { shown, .. }
        | ResponseKind::Did { shown, .. } => *shown,
        other => panic!("{other:?}"),
    }
}

/// An element of a drawing.
#[derive(Debug, Default)]
pub struct Part {
    attributes: Vec<(Attribute, String)>,
    text: String,
    children: Vec<Part>,
}

impl Part {
    fn root(markup: &Markup) -> Part {
        let mut root = Part::default();
        root.add(markup);
        root
    }

    fn add(&mut self, markup: &Markup) {
        let of = |element: &Element| {
            let mut part = Part { attributes: element.attributes.clone(), ..Part::default() };
            element.children.iter().for_each(|child| part.add(child));
            part
        };
        match markup {
            Markup::Element(element) => self.children.push(of(element)),
            Markup::NodeCard(card) => self.children.push(of(&card.button(&EstimatedWidths))),
            Markup::List(all) => all.iter().for_each(|one| self.add(one)),
            Markup::Text(text) => self.text.push_str(text),
            Markup::VirtualNodesSwitch(_) => {}
        }
    }

    pub fn get(&self, name: Attribute) -> &str {
        self.attributes.iter().find(|(known, _)| *known == name).map_or("", |(_, value)| value)
    }

    pub fn is(&self, class: &str) -> bool {
        self.get(Attribute::Class).split(' ').any(|known| known == class)
    }

    pub fn children(&self) -> &[Part] {
        &self.children
    }

    /// The elements with `class` below this one.
    pub fn all(&self, class: &str) -> Vec<&Part> {
        let own = self.children.iter().filter(|child| child.is(class));
        own.chain(self.children.iter().flat_map(|child| child.all(class))).collect()
    }

    /// The visible words.
    pub fn text(&self) -> String {
        let parts = [self.text.clone()].into_iter().chain(self.children.iter().map(Part::text));
        parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
    }

    pub fn card(&self, port: u16) -> &Part {
        let mut cards = self.all("node").into_iter();
        cards.find(|card| card.get(Attribute::DataPort) == port.to_string()).unwrap()
    }

    /// Whether an element with `class` leads from `from` to `to`. An empty end stands for any.
    pub fn has_arrow(&self, class: &str, from: &str, to: &str) -> bool {
        let is = |end: &str, wanted: &str| !end.is_empty() && (wanted.is_empty() || end == wanted);
        let mut arrows = self.all(class).into_iter();
        arrows.any(|it| is(it.get(Attribute::DataFrom), from) && is(it.get(Attribute::DataTo), to))
    }
}
