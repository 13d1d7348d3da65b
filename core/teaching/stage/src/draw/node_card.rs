//! The card of a node. Its frame and header show the actual state of the process; its rows come
//! from the layers. When the stage shows one node's view, the other cards show only that view.
//!
//! The views of other nodes appear in the rows, so a stopped node turns red only after another node
//! has flagged it.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::Opinion;
use hashslot_view::scene::things::CardPart;
use hashslot_view::{Layer, NodeOnStage, ProcessStatus, RoleOnStage};

use super::news::Standing;
use super::row;
use super::shapes::{group, head, rect, text, translate};
use super::tiles::TileGrid;
use crate::geometry::{Point, Rect, Size};
use crate::layout::LABELLED_MIN;
use crate::layout::ring::TILE_WITH_ROLE;
use crate::markup::{Attribute, Element, Markup};
use crate::observed::{Contact, ObservedNode};
use crate::rows::{self, Kind, RenderedRow, Row};
use crate::units::slot_count;
use crate::{Font, Metrics, Placement, Sources, TextMeasure, description, hue_class};

/// The maximum length in bytes of a card title that is drawn in the larger font.
const SHORT_TITLE_MAX: usize = 8;
/// The font size down to which a tile shrinks a name before it shortens it.
const TILE_FONT_MIN: f64 = 10.0;

/// Everything that the card of a node shows. Equal cards have equal markup.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeCard {
    /// The node's port.
    pub port: u16,
    pub(crate) area: Rect,
    /// The card's text for screen readers, which includes the rows that do not fit.
    pub(crate) description: String,
    /// Whether the Tab key stops at the card. The arrow keys reach every card.
    pub(crate) is_tab_stop: bool,
    /// The node's port or, if it simulates a node of a real cluster, that node's name.
    title: String,
    /// The lesson's name for the node, or else its role.
    subtitle: String,
    /// Whether `subtitle` is a name rather than a role. If too wide, a name is cut, a role omitted.
    is_named: bool,
    /// The text at the right of the card's header, as `[long form, short form]`.
    note: [String; 2],
    rows: Vec<RenderedRow>,
    /// The keys, which fill the room between the header and the rows.
    tiles: Option<TileGrid>,
    /// The share of its memory limit that the tiles take, in percent.
    memory: Option<u8>,
    /// Whether it stands in a ring, where a card keeps its height so that its cables hold still.
    is_in_ring: bool,
    /// What it has of the news that a ring follows.
    standing: Option<Standing>,
    hue: Option<u16>,
    role: RoleOnStage,
    /// The actual process state; `None` in another node's view, and for a real node.
    truth: Option<ProcessStatus>,
    /// The outcome of polling a real node.
    contact: Option<Contact>,
    /// Whether a click opens a menu. A real node has none.
    has_menu: bool,
    /// Whether no reply has shown the role of this node of an incident yet.
    is_role_unknown: bool,
    /// The peers that flag this node PFAIL or SDOWN, and those that flag it FAIL or ODOWN.
    flagged_by: [Vec<u16>; 2],
    is_marked: bool,
    /// Whether the caption is about this node.
    is_acting: bool,
    /// Whether a prediction hides all but the title.
    is_covered: bool,
    /// Whether the node has joined no cluster, or was removed from it.
    is_stranger: bool,
    /// Whether the node is drawn as a tile or a cell, without a header.
    is_tile: bool,
    metrics: Metrics,
}

impl NodeCard {
    pub(crate) fn of(
        sources: &Sources,
        node: &NodeOnStage,
        spot: Placement,
        is_tile: bool,
    ) -> Self {
        let (metrics, truth) = (sources.layout.metrics, sources.truth_of(node));
        let all = rows::of_node(sources, node).into_iter().map(|row| row.render(sources.locale));
        let all: Vec<RenderedRow> = all.collect();

        // A card grows rather than hide the row that the caption speaks of, or a cover, unless
        // another card is in the way.
        let grown = Rect { bottom: spot.area.top + metrics.height(1), ..spot.area };
        let mut others = sources.layout.spots.iter().filter(|(port, _)| **port != node.port);
        let can_grow = !is_tile && others.all(|(_, other)| !other.area.overlaps(grown));
        let is_needed = all.iter().any(|row| row.is_changed || row.kind == Kind::Covered);
        let least = usize::from(can_grow && is_needed);

        let room = if is_tile { 0 } else { metrics.rows(spot.area.height()).max(least) };

        // In a task the keys are the subject, so the rows leave them half of the card.
        let keys = sources.tiles_of(node.port).filter(|_| !is_tile && room > 0);
        let kept = if keys.is_some() && sources.is_plain() { room - room / 2 } else { room };
        let mut rows = rows::most_important(&all, kept);
        let unseen = rows::mark_hidden_keys(sources, &all, &mut rows, node.keys);

        let free = Rect {
            left: metrics.padding - 1.5,
            right: spot.area.width() - metrics.padding + 1.5,
            top: metrics.header + metrics.padding / 2.0,
            bottom: spot.area.height() - metrics.padding / 2.0 - rows.len() as f64 * metrics.pitch,
        };
        let tiles = keys.and_then(|keys| TileGrid::of(sources, keys, free, rows.len()));
        let is_full = is_tile || tiles.is_some() || sources.layout.is_ring;
        let height = if is_full { spot.area.height() } else { metrics.height(rows.len()) };

        let observed = sources.observed_node(node.port);
        let flagged = |flags: [Opinion; 2]| {
            if let Some(node) = observed {
                return node.flagged_by(flags[0]);
            }
            let views = node.opinions.iter().filter(|view| flags.contains(&view.opinion));
            views.map(|view| view.by).collect()
        };
        let title = sources.locale.node(node.port);
        // The copy of a container has the same name twice, and the lesson's may be shortened.
        let name = name(sources, node).filter(|name| observed.is_none() && !title.ends_with(name));
        let is_stranger = sources.scene.strangers.contains(&node.port);
        let role = if is_stranger { message!("not a member") } else { role_name(node.role) };
        let known = sources.known_node(node.port);
        let is_role_unknown = known.is_some_and(|known| known.role.is_none());
        let role = if is_role_unknown { Message::verbatim("?") } else { role };
        let note = match observed.and_then(observed_note) {
            Some(note) if known.is_none() => Some(note),
            _ => note(sources, node, truth),
        };
        let note = match (note, unseen) {
            (Some([_, note]), Some(keys)) => {
                Some([message!("{one}, {next}", one = note, next = keys), note])
            }
            (note, keys) => note.or(keys.map(|keys| [keys.clone(), keys])),
        };
        let note = note.map(|note| note.map(|text| sources.render(&text)));
        let card = NodeCard {
            port: node.port,
            area: Rect { bottom: spot.area.top + height, ..spot.area },
            description: description::of_node(sources, node, name.as_deref(), &all),
            is_tab_stop: !is_tile,
            title,
            is_named: name.is_some(),
            subtitle: name.unwrap_or_else(|| sources.render(&role)),
            note: note.unwrap_or_default(),
            rows,
            memory: tiles.as_ref().and_then(|_| memory_share(sources, node.port)),
            tiles,
            is_in_ring: sources.layout.is_ring,
            standing: Standing::of(sources, node.port),
            hue: spot.hue,
            role: node.role,
            truth,
            contact: observed.map(|node| node.contact),
            has_menu: observed.is_none() || known.is_some(),
            is_role_unknown,
            flagged_by: [[Opinion::Pfail, Opinion::Sdown], [Opinion::Fail, Opinion::Odown]]
                .map(flagged),
            is_marked: sources.is_marked(node.port)
                || is_tile && observed.is_some() && sources.chosen == Some(node.port),
            is_acting: sources.moment().is_some_and(|moment| moment.is_actor(node.port)),
            is_covered: false,
            is_stranger,
            is_tile,
            metrics,
        };
        if sources.has_curtain() { card.covered(sources, can_grow) } else { card }
    }

    /// Leaves only the title of the card.
    fn covered(self, sources: &Sources, has_room: bool) -> NodeCard {
        let row = Row::covered(message!("its state")).render(sources.locale);
        let rows = Vec::from_iter(has_room.then_some(row));
        let height =
            if self.is_tile { self.area.height() } else { self.metrics.height(rows.len()) };
        let description =
            message!("{node} is covered until you answer.", node = Arg::Node(self.port));
        NodeCard {
            area: Rect { bottom: self.area.top + height, ..self.area },
            description: sources.render(&description),
            subtitle: String::new(),
            note: Default::default(),
            rows,
            tiles: None,
            memory: None,
            standing: None,
            hue: None,
            truth: None,
            flagged_by: Default::default(),
            is_covered: true,
            is_stranger: false,
            ..self
        }
    }

    /// Whether the card has room for this `part`.
    pub(crate) fn shows(&self, part: CardPart) -> bool {
        self.rows.iter().any(|row| row.part == Some(part))
    }

    /// The side of the tiles that the text points at; `None` if the card shows none of them.
    pub(crate) fn lit_tile_size(&self) -> Option<f64> {
        self.tiles.as_ref()?.lit_pitch()
    }

    fn role_class(&self) -> &'static str {
        match self.role {
            _ if self.is_covered => "covered",
            _ if self.is_role_unknown => "unasked",
            RoleOnStage::Master => "master",
            RoleOnStage::Replica { .. } => "replica",
            RoleOnStage::Sentinel => "sentinel",
        }
    }

    /// Draws the card as a button that opens the node's menu. The caller adds the listeners.
    /// A real node has no menu: its tile selects it, and its full card only takes the focus.
    pub fn button(&self, measure: &dyn TextMeasure) -> Element {
        let is_button = self.has_menu || self.is_tile;
        let has_text = !self.is_tile || self.area.width() >= LABELLED_MIN;

        // Voice control finds a button by its visible text, so that must be its name (WCAG 2.5.3).
        let described_as =
            if is_button && has_text { Attribute::AriaDescription } else { Attribute::AriaLabel };
        let card = self
            .described(described_as, measure)
            .with(Attribute::Role, if is_button { "button" } else { "img" })
            .with(Attribute::Tabindex, if self.is_tab_stop { "0" } else { "-1" });
        if self.has_menu { card.with(Attribute::AriaHaspopup, "menu") } else { card }
    }

    /// Draws the card for a static page.
    pub fn image(&self, measure: &dyn TextMeasure) -> Element {
        self.described(Attribute::AriaLabel, measure).with(Attribute::Role, "img")
    }

    /// Draws the full card, without event handlers, of a node that a large cluster shows as a small
    /// square.
    pub(crate) fn detail(&self, measure: &dyn TextMeasure) -> Element {
        self.positioned("").child(self.body(measure))
    }

    fn described(&self, described_as: Attribute, measure: &dyn TextMeasure) -> Element {
        let [pfail, fail] = (self.flagged_by.each_ref())
            .map(|ports| ports.iter().map(u16::to_string).collect::<Vec<_>>().join(" "));
        let ring = Rect::at(0.0, 0.0, self.area.width(), self.area.height()).grown(3.5);
        let mut card = self.positioned("node");
        if let Some(standing) = &self.standing {
            card = card.with(Attribute::DataState, standing.state);
        }
        card.with(described_as, &self.description)
            .with(Attribute::DataPort, self.port.to_string())
            .with(Attribute::DataRef, self.port.to_string())
            .with(Attribute::DataTruth, truth_class(self.truth, self.contact))
            .with(Attribute::DataRole, self.role_class())
            .with(Attribute::DataPfail, pfail)
            .with(Attribute::DataFail, fail)
            .child(rect("ring", ring, self.metrics.padding + 3.0))
            .child(self.body(measure))
    }

    /// An empty group whose origin is the card's top left corner.
    fn positioned(&self, class: &str) -> Element {
        let (role, truth) = (self.role_class(), truth_class(self.truth, self.contact));
        let marked = if self.is_marked { "marked" } else { "" };
        let acting = if self.is_acting { "acting" } else { "" };
        let stranger = if self.is_stranger { "stranger" } else { "" };
        let news = self.standing.as_ref().map_or("", |standing| standing.tone);
        group(&[
            class,
            "card-shape",
            hue_class(self.hue),
            role,
            truth,
            marked,
            acting,
            stranger,
            news,
        ])
        .with(Attribute::Transform, translate(self.area))
    }

    fn body(&self, measure: &dyn TextMeasure) -> Markup {
        let whole = Rect::at(0.0, 0.0, self.area.width(), self.area.height());
        if self.is_tile {
            return self.tile(whole, measure);
        }
        let (radius, width) = (self.metrics.padding, whole.width());
        let head = match whole.height() <= self.metrics.header {
            true => rect("head", whole, radius),
            false => head(width, self.metrics.header, radius).into(),
        };
        let height =
            if self.is_in_ring { self.metrics.height(self.rows.len()) } else { whole.height() };
        let rows = row::rows(&self.rows, Size { width, height }, self.metrics, measure);

        // Memory fills the card from its header down, as the tiles do.
        let level = self.memory.map(|percent| {
            let rows = self.rows.len() as f64 * self.metrics.pitch + self.metrics.padding / 2.0;
            let depth = (whole.height() - self.metrics.header - rows) * f64::from(percent) / 100.0;
            let class = if percent < 100 { "memory-level" } else { "memory-level full" };
            rect(class, whole.row(self.metrics.header, depth), 0.0)
        });
        let tiles = self.tiles.as_ref().map(TileGrid::draw).into();
        Markup::List(vec![
            rect("frame", whole, radius),
            level.into(),
            head,
            self.header(measure).into(),
            tiles,
            rows,
        ])
    }

    fn tile(&self, whole: Rect, measure: &dyn TextMeasure) -> Markup {
        let size = (whole.width() / 3.4).min(15.0);
        let [is_suspected, is_failed] = self.flagged_by.each_ref().map(|by| !by.is_empty());
        let flag = if is_failed { "flag tone-bad" } else { "flag tone-warn" };
        let header = (whole.width() >= LABELLED_MIN).then(|| {
            let room = whole.width() - 4.0;
            let fitting = (room / measure.width(Font::Bold, &self.title, 1.0)).floor();
            let size =
                if self.has_port_title() { size } else { fitting.max(TILE_FONT_MIN).min(size) };
            let title = self.fitted_title(size, room, measure);

            let has_role = self.is_in_ring && whole.width() >= TILE_WITH_ROLE;
            let name_at = whole.centre().plus(0.0, if has_role { -6.0 } else { 0.0 });
            let role = measure.choose(Font::Sans, &[&self.subtitle, ""], 11.0, room);
            let role = text(&role, Font::Sans, 11.0, whole.centre().plus(0.0, 9.0), "middle");
            group(&["header"])
                .child(text(&title, Font::Bold, size, name_at, "port middle"))
                .child(has_role.then_some(role))
        });
        Markup::List(vec![
            rect("frame head", whole, (whole.height() / 4.0).min(7.0)),
            header.into(),
            (is_failed || is_suspected).then(|| rect(flag, whole.grown(1.5), 4.0)).into(),
        ])
    }

    fn header(&self, measure: &dyn TextMeasure) -> Element {
        let Metrics { font: size, header, padding, .. } = self.metrics;
        let (y, end) = (header / 2.0, self.area.width() - padding);
        let width = |text: &str| measure.width(Font::Sans, text, size);
        let title_size = if self.title.len() > SHORT_TITLE_MAX { size } else { size + 4.0 };
        // On a wide card, the long name of a real node leaves room for its role and the note.
        let share = if self.contact.is_some() && end > 18.0 * size { 0.6 } else { 1.0 };
        let title = self.fitted_title(title_size, share * (end - padding), measure);
        let mut x = padding + measure.width(Font::Bold, &title, title_size) + size / 2.0;
        // If the header is too narrow for both, drop the subtitle to keep the stopped or paused
        // status.
        let is_halted = matches!(self.truth, Some(ProcessStatus::Gone | ProcessStatus::Paused))
            || !self.has_menu && self.contact != Some(Contact::Answers);
        let both = width(&self.subtitle) + width(&self.note[1]) + size;
        let subtitle = if is_halted && x + both > end { "" } else { &self.subtitle };
        let wordings = [subtitle, if self.is_named { subtitle } else { "" }];
        let subtitle = measure.choose(Font::Sans, &wordings, size, end - x);
        let subtitle_at = Point::new(x, y);
        x += if subtitle.is_empty() { 0.0 } else { width(&subtitle) + size * 0.8 };
        let note = measure.choose(Font::Sans, &[&self.note[0], &self.note[1], ""], size, end - x);
        group(&["header"])
            .child(text(&title, Font::Bold, title_size, Point::new(padding, y), "port"))
            .child(text(&subtitle, Font::Sans, size, subtitle_at, "role"))
            .child(text(&note, Font::Sans, size, Point::new(end, y), "end"))
    }

    /// Whether the title is a port, for which every card and labelled tile has room.
    fn has_port_title(&self) -> bool {
        self.title.len() <= 5 && self.title.bytes().all(|byte| byte.is_ascii_digit())
    }

    /// Shortens a long title at its start, since names and addresses of nodes differ at their end.
    fn fitted_title(&self, size: f64, room: f64, measure: &dyn TextMeasure) -> String {
        let title = &self.title;
        let fits = |text: &String| measure.width(Font::Bold, text, size) <= room;
        if self.has_port_title() || fits(title) {
            return title.clone();
        }
        let mut endings = title.char_indices().map(|(at, _)| format!("\u{2026}{}", &title[at..]));
        endings.find(fits).unwrap_or_default()
    }
}

fn memory_share(sources: &Sources, port: u16) -> Option<u8> {
    let memory = &sources.scene.node(port).filter(|_| sources.layers.has(Layer::Memory))?.memory;
    Some((memory.used_bytes.saturating_mul(100) / memory.max_bytes?).min(100) as u8)
}

/// The lesson's name for the node; `server` for a standalone node without one.
fn name(sources: &Sources, node: &NodeOnStage) -> Option<String> {
    let follows = |other: &NodeOnStage| other.role == RoleOnStage::Replica { of: Some(node.port) };
    let is_alone = sources.stage.ring.is_empty()
        && node.role == RoleOnStage::Master
        && node.opinions.is_empty()
        && !sources.stage.nodes.iter().any(follows);
    let given = sources.staging.name_of(&node.port.to_string()).map(Message::from_lesson);
    given.or_else(|| is_alone.then(|| message!("server"))).map(|name| sources.render(&name))
}

/// The note of a real node that has an alias or does not answer.
fn observed_note(node: &ObservedNode) -> Option<[Message; 2]> {
    match (node.distinct_alias(), node.contact.note()) {
        (Some(alias), Some([_, short])) => {
            Some([message!("{one}, {next}", one = alias, next = short), short])
        }
        (Some(alias), None) => Some([alias; 2].map(Message::verbatim)),
        (None, note) => note,
    }
}

fn note(
    sources: &Sources,
    node: &NodeOnStage,
    truth: Option<ProcessStatus>,
) -> Option<[Message; 2]> {
    let scene = sources.scene.node(node.port);
    let is_busy = scene.is_some_and(|scene| scene.opinions.is_busy);
    let is_loading = scene.is_some_and(|scene| scene.work.loading.is_some());
    let same = |text: Message| [text.clone(), text];
    Some(match (truth, node.role) {
        (Some(ProcessStatus::Gone), _) => [message!("process stopped"), message!("stopped")],
        (Some(ProcessStatus::Paused), _) if is_busy && is_loading => {
            [message!("busy with loading"), message!("loading")]
        }
        (Some(ProcessStatus::Paused), _) if is_busy => {
            [message!("busy with one command"), message!("busy")]
        }
        (Some(ProcessStatus::Paused), _) => same(message!("paused")),
        _ if sources.scene.strangers.contains(&node.port) => return None,
        (_, RoleOnStage::Replica { of: Some(master) }) => {
            same(message!("of {master}", master = Arg::Node(master)))
        }
        (_, RoleOnStage::Master) if !sources.stage.ring.is_empty() && !sources.hides_owners() => {
            same(match slot_count(&node.slots) {
                0 => message!("no slots"),
                count => plural!(count, "{count} slot", "{count} slots"),
            })
        }
        _ => return None,
    })
}

pub(crate) fn role_name(role: RoleOnStage) -> Message {
    match role {
        RoleOnStage::Master => message!("master"),
        RoleOnStage::Replica { .. } => message!("replica"),
        RoleOnStage::Sentinel => message!("sentinel"),
    }
}

fn truth_class(truth: Option<ProcessStatus>, contact: Option<Contact>) -> &'static str {
    match truth {
        Some(ProcessStatus::Running) => "running",
        Some(ProcessStatus::Paused) => "paused",
        Some(ProcessStatus::Gone) => "gone",
        None => match contact {
            Some(Contact::Answers | Contact::Loading) => "running",
            Some(Contact::Silent { .. }) => "silent",
            Some(Contact::Pending | Contact::Refuses) | None => "unknown",
        },
    }
}
