//! The caption and the picture agree at every moment: of every lesson, and of random runs.

mod covers;
pub mod drawn;
mod framing;
mod things;
mod topics;

use hashslot_base::SimRng;
use hashslot_core_tests::{random_steps, seeds};
use hashslot_lab::BUILTIN_LESSONS;
use hashslot_node::Fact;
use hashslot_sim::event::EventKind;
use hashslot_stage::geometry::Size;
use hashslot_stage::markup::Attribute;
use hashslot_view::scene::{Link, Party, PieceState};
use hashslot_view::{Actor, Direction, Layer, ProcessStatus};

use drawn::{DESKTOP, PHONE, Part, Viewer};

/// The words by which a caption says that a message has reached the node that acts.
const ARRIVALS: [&str; 8] = [
    " hears from ",
    " hear from ",
    " hears that ",
    " hear that ",
    " learns about ",
    "FAIL message",
    " has the vote of ",
    "The write reaches ",
];

/// Checks the shown moment at both sizes. Returns whether it has a count of masters.
fn check(viewer: &mut Viewer) -> bool {
    if let Some(mesh) = viewer.draw_mesh(DESKTOP) {
        check_marks(viewer, &mesh);
        let named = viewer.shown.picture.scene.messages.last().map(|message| &message.text);
        let drawn: Vec<_> =
            mesh.all("message").iter().map(|it| it.get(Attribute::DataWhat)).collect();
        assert!(named.is_none_or(|text| drawn.contains(&&**text)), "{}", viewer.caption());
    }

    check_room(viewer);
    if names_a_hidden_node(viewer) {
        return false;
    }

    let pictures = [DESKTOP, PHONE].map(|size| viewer.draw(size, None));
    for picture in &pictures {
        check_marks(viewer, picture);
        check_rows(viewer, picture);
        check_arrows(viewer, picture);
        check_phases(viewer, picture);
    }
    check_strip(viewer, &pictures[0]);
    check_count(viewer, &pictures[0])
}

/// Whether the caption speaks of a node that a `look` block has left out, and so has no card.
fn names_a_hidden_node(viewer: &Viewer) -> bool {
    let mut hidden = viewer.shown.ports.iter().filter(|port| viewer.hides(**port));
    hidden.any(|port| viewer.caption().contains(&port.to_string()))
}

fn actors(viewer: &Viewer) -> Vec<u16> {
    let actors = viewer.shown.picture.scene.moment.iter().flat_map(|moment| &moment.actors);
    actors
        .filter_map(|actor| if let Party::Node(port) = actor { Some(*port) } else { None })
        .collect()
}

/// The shown event, if it is a node's fact and has just happened.
fn fresh_fact(viewer: &Viewer) -> Option<(u16, &Fact)> {
    let now = viewer.shown.now.as_ref().filter(|now| now.elapsed == viewer.shown.elapsed)?;
    match (&now.actor, &viewer.session().trace().get(now.position)?.kind) {
        (Actor::Node(port), EventKind::Fact(fact)) => Some((*port, fact)),
        _ => None,
    }
}

fn check_marks(viewer: &Viewer, picture: &Part) {
    let (caption, actors) = (viewer.caption(), actors(viewer));
    for card in picture.all("node") {
        let port: u16 = card.get(Attribute::DataPort).parse().unwrap();
        assert_eq!(card.is("acting"), actors.contains(&port), "{port}: {caption}");
    }
    if let Some((port, _)) = fresh_fact(viewer) {
        assert!(actors.contains(&port), "{port}: {caption}");
        let is_named = |port: &u16| caption.contains(&port.to_string());
        assert!(actors.len() > 6 || actors.iter().all(is_named), "{actors:?}: {caption}");
    }
}

/// On a stage that is too low for any row, the row of the moment does not cover the next card.
fn check_room(viewer: &Viewer) {
    let areas = viewer.card_areas(Size { height: 200.0, ..PHONE });
    for (index, area) in areas.iter().enumerate() {
        assert!(!areas[..index].iter().any(|other| other.overlaps(*area)), "{}", viewer.caption());
    }
}

fn check_rows(viewer: &Viewer, picture: &Part) {
    for (port, change) in
        viewer.shown.picture.scene.moment.iter().flat_map(|moment| &moment.changes)
    {
        let card = picture.card(*port);
        // A tile has no rows, and in a larger cluster a card may have the next one right below it.
        let has_row = card.all("changed").iter().any(|row| !row.text().is_empty());
        let is_tile = card.all("frame")[0].is("head");
        let is_hemmed_in = viewer.shown.ports.len() > 6;
        let has_no_room = is_tile || is_hemmed_in && card.all("row").is_empty();
        assert!(has_row || has_no_room, "{port} lacks {change:?}: {}", viewer.caption());
    }
}

fn check_arrows(viewer: &Viewer, picture: &Part) {
    let caption = viewer.caption();
    if picture.all("node").iter().any(|card| card.all("frame")[0].is("head")) {
        return;
    }
    for port in actors(viewer).iter().map(u16::to_string) {
        if ARRIVALS.iter().any(|words| caption.contains(words)) {
            assert!(picture.has_arrow("message", "", &port), "{port}: {caption}");
        }
        if caption.contains("PONG") || caption.contains("as PFAIL") {
            assert!(picture.has_arrow("silence", &port, ""), "{port}: {caption}");
        }
    }

    let is_command = caption.contains(" asks 7") && caption.contains(": ");
    if is_command && fresh_fact(viewer).is_none() && viewer.lesson.layers().has(Layer::Clients) {
        let has_clients = !picture.all("client").is_empty();
        let is_past = caption.starts_with("Earlier");
        assert!(picture.has_arrow("message", "", "") || !has_clients || is_past, "{caption}");
    }
}

/// Compares a card's count with the one that its node has reported in the fact.
fn check_count(viewer: &Viewer, picture: &Part) -> bool {
    let Some((port, fact)) = fresh_fact(viewer) else { return false };
    // The text alternative also has the rows for which a small card has no room.
    let card = picture.card(port);
    let card = card.text() + card.get(Attribute::AriaDescription);
    let count = match *fact {
        // A node that has flagged FAIL no longer counts itself.
        Fact::ReportAdded { .. } if card.contains(" FAIL") => return false,
        Fact::FailSet { have, .. }
        | Fact::QuorumMissed { have, .. }
        | Fact::ReportAdded { have, .. } => {
            format!("{have} of ")
        }
        Fact::VoteReceived { have, needed, .. } if have < needed => format!("has {have} vote"),
        _ => return false,
    };
    assert!(card.contains(&count), "{count:?} is not in {card:?}: {}", viewer.caption());
    true
}

/// The times on the bar add up to the total below it.
fn check_phases(viewer: &Viewer, picture: &Part) {
    let (Some(failover), [bar]) =
        (&viewer.shown.picture.scene.failover, &picture.all("phases")[..])
    else {
        return;
    };
    let seconds = |phase: &&Part| {
        let time = phase.get(Attribute::DataWhat).rsplit(": ").next().unwrap();
        time.strip_suffix(" s").map_or(0.0, |number| number.parse::<f64>().unwrap())
    };
    let sum: f64 = bar.all("phase").iter().map(seconds).sum();
    let total = failover.total().micros() as f64 / 1e6;
    assert!((sum - total).abs() < 0.101, "{sum} s of {total} s: {}", bar.text());
}

fn check_strip(viewer: &Viewer, picture: &Part) {
    let Some(stream) = &viewer.shown.picture.scene.stream else { return };
    let world = viewer.session().world();
    for row in &stream.rows {
        let (.., server) = world.servers().find(|(_, port, _)| port.number() == row.port).unwrap();
        let offset = server.node.replication().offset();
        assert_eq!(row.offset, offset);
        let drawn = picture.all("stream-row");
        let drawn = drawn.iter().find(|it| it.get(Attribute::DataRef) == row.port.to_string());
        assert!(drawn.is_none_or(|it| it.text().ends_with(&format!("offset {offset}"))));

        let is_lacking = |state| matches!(state, PieceState::UnderWay | PieceState::Missing);
        let (lacking, held): (Vec<_>, Vec<_>) =
            row.pieces.iter().partition(|it| is_lacking(it.state));
        assert!(held.iter().all(|piece| piece.end <= offset), "{row:?}");
        assert!(row.pieces.windows(2).all(|pair| pair[0].end <= pair[1].start), "{row:?}");

        // The label of the link counts the same writes in another way.
        let master =
            viewer.shown.picture.stage.nodes.iter().find(|it| it.port == stream.rows[0].port);
        let is_follower = server.is_running()
            && master.is_some_and(|master| master.truth != ProcessStatus::Gone)
            && world.servers().any(|(_, port, other)| {
                port.number() == stream.rows[0].port
                    && Some(other.node.known_as()) == server.node.master()
                    && other.node.replication().id() == server.node.replication().id()
            });
        let link = viewer.shown.picture.scene.node(row.port).unwrap().replication.link;
        let counted: Option<u64> = lacking.iter().map(|piece| piece.writes()).sum();
        if let (true, Some(Link::Up { writes: Some(behind) }), Some(counted)) =
            (is_follower, link, counted)
        {
            assert_eq!(counted, behind, "{row:?}");
        }
    }
}

fn check_lessons(is_chosen: impl Fn(&str) -> bool) {
    let lessons: Vec<_> = BUILTIN_LESSONS.iter().filter(|lesson| is_chosen(lesson.id)).collect();
    assert!(!lessons.is_empty());
    seeds::play(lessons.len() as u64, |index| {
        let lesson = lessons[index as usize];
        println!("{}", lesson.id);
        Viewer::open(lesson.source).play(|viewer, question| match question {
            Some(predict) => covers::check(viewer, predict),
            // A task has the plain captions of a level, and draws no moment.
            None if viewer.shown.task().is_some() => {}
            None => drop(check(viewer)),
        });
    });
}

const CORE_LESSONS: [&str; 6] = [
    "create-a-cluster",
    "redirects",
    "replication",
    "gossip",
    "failure-detection",
    "a-master-dies",
];

#[test]
fn every_moment_and_cover_of_the_lessons_on_the_six_topics_is_true() {
    check_lessons(|id| CORE_LESSONS.contains(&id));
}

#[test]
fn every_moment_and_cover_of_the_other_lessons_is_true() {
    check_lessons(|id| !CORE_LESSONS.contains(&id));
}

#[test]
fn every_moment_of_random_runs_is_true_and_step_goes_back_the_same_way() {
    let counts = seeds::play(seeds::count(24), |seed| {
        let mut rng = SimRng::new(seed, "moments", 0);
        let replicas = 1 + seed % 2;
        let ports: Vec<u16> = (7000..).take(3 * (replicas as usize + 1)).collect();
        let mut lines = vec!["$ run 6s".to_owned()];
        for round in 0..3 {
            lines.push(format!("> SET key:{round} {seed}"));
            lines.extend(random_steps::fault(&mut rng, &ports));
            lines.extend([format!("> INCR n:{round}"), "$ run 5s".to_owned()]);
            lines.extend(random_steps::operation(&mut rng, &ports));
        }
        println!("seed {seed}: {lines:?}");

        let cluster = format!("masters: 3, replicas: {replicas}, node-timeout: 2s, seed: {seed}");
        let layers =
            ["keys, clients, opinions", "clients, replication, messages"][seed as usize / 2 % 2];
        let mut viewer = Viewer::of_run(&cluster, layers, &lines);
        let (mut seen, mut counts) = (Vec::new(), 0);
        viewer.step_through(|viewer| {
            counts += usize::from(check(viewer));
            seen.push((viewer.shown.until, viewer.caption()));
        });

        // The end of the run is no stop, and may show the last one again.
        let (end, _) = seen.pop().unwrap();
        for earlier in seen.iter().rev().filter(|(until, _)| *until < end) {
            viewer.step(Direction::Back);
            assert_eq!(&(viewer.shown.until, viewer.caption()), earlier, "seed {seed}");
        }
        counts
    });
    assert!(counts.iter().sum::<usize>() > 20, "too few counts were checked: {counts:?}");
}
