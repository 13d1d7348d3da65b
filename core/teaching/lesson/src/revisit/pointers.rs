//! Finds the things in the picture that the marked phrases of a moment point at.

use hashslot_sim::Session;
use hashslot_sim::step::Port;
use hashslot_view::scene::things::{Belief, CardPart, Content, NodeTiles, Pointed, TileState};
use hashslot_view::scene::{Candidacy, NodeScene, Scene, scene};
use hashslot_view::{Milestones, NodeOnStage, ProcessStatus, RoleOnStage, Stage, stage};

use crate::format::{Pointer, Roles};

/// The things at the present of `session`. An error has a pointer that finds none.
pub fn resolve(
    pointers: &[Pointer],
    roles: Option<Roles>,
    session: &Session,
) -> Result<Vec<Pointed>, Pointer> {
    let mut index = Milestones::default();
    index.read(session.trace());
    let (world, stage) = (session.world(), stage(session.world()));
    let scene = scene((world, session.trace()), &index, &stage, session.position(), &[]);

    let mut all = Vec::new();
    for &pointer in pointers {
        let found = things_of(pointer, roles, &stage, &scene);
        if found.is_empty() {
            return Err(pointer);
        }
        all.extend(found);
    }
    Ok(all)
}

fn things_of(pointer: Pointer, roles: Option<Roles>, stage: &Stage, scene: &Scene) -> Vec<Pointed> {
    let things = &scene.things;
    let master = roles.map(|roles| roles.master.number());
    let replica = roles.and_then(|roles| roles.replica).map(Port::number);

    let nodes = |is_meant: &dyn Fn(&NodeOnStage) -> bool| {
        let meant = stage.nodes.iter().filter(|node| is_meant(node));
        meant.map(|node| Pointed::Node(node.port)).collect()
    };
    let tiles = |state: TileState| {
        let has = |it: &&NodeTiles| it.held.iter().chain(&it.lost).any(|tile| tile.state == state);
        things.tiles.iter().filter(has).map(|tiles| Pointed::Tiles(tiles.port, state)).collect()
    };
    let bubbles = |is_meant: fn(&Belief) -> bool| {
        let meant = things.beliefs.iter().filter(|(_, belief)| is_meant(belief));
        meant.map(|&(port, _)| Pointed::Bubble(port)).collect()
    };
    let deliveries = |is_meant: fn(Content) -> bool| {
        let meant = things.deliveries.iter().filter(|it| is_meant(it.content));
        meant.map(|it| Pointed::Delivery(it.from, it.to)).collect()
    };
    let parts = |part: CardPart, is_meant: &dyn Fn(&NodeScene) -> bool| {
        let meant = scene.nodes.iter().filter(|node| is_meant(node));
        meant.map(|node| Pointed::Part(node.port, part)).collect()
    };

    let is_running = |node: &NodeOnStage| node.truth != ProcessStatus::Gone;
    match pointer {
        Pointer::Master => nodes(&|node| Some(node.port) == master),
        Pointer::Replica => nodes(&|node| Some(node.port) == replica),
        Pointer::Node(port) => nodes(&|node| node.port == port.number()),
        Pointer::Masters => nodes(&|node| is_running(node) && node.role == RoleOnStage::Master),
        Pointer::Replicas => nodes(&|node| is_running(node) && node.role != RoleOnStage::Master),
        Pointer::Stopped => nodes(&|node| !is_running(node)),

        Pointer::Link => {
            Vec::from_iter(master.zip(replica).map(|(from, to)| Pointed::Cable(from, to)))
        }
        Pointer::Cuts => {
            let cuts = stage.faults.iter().filter(|fault| fault.is_cut && fault.from < fault.to);
            let drawn = cuts.filter(|cut| !things.are_apart(cut.from, cut.to));
            drawn.map(|cut| Pointed::Cable(cut.from, cut.to)).collect()
        }

        Pointer::Uncopied => tiles(TileState::Uncopied),
        Pointer::Unconfirmed => tiles(TileState::Unconfirmed),
        Pointer::Lost => tiles(TileState::Lost),

        Pointer::Timer => bubbles(|it| matches!(it, Belief::Waits { .. })),
        Pointer::Suspicion => bubbles(|it| {
            matches!(it, Belief::Suspects { .. } | Belief::Misses { .. } | Belief::IsInMinority)
        }),
        Pointer::Failure => bubbles(|it| matches!(it, Belief::HasFailed { .. })),
        Pointer::Witnesses => bubbles(|it| matches!(it, Belief::Hears { .. })),
        Pointer::Shop => Vec::from_iter(scene.shop.as_ref().map(|_| Pointed::Shop)),

        Pointer::News => deliveries(|it| matches!(it, Content::News { .. })),
        Pointer::Stranger => deliveries(|it| it == Content::Ignored),
        Pointer::Reports => deliveries(|it| matches!(it, Content::Suspicion { .. })),

        Pointer::Tables => parts(CardPart::Table, &|it| {
            (1..stage.nodes.len() - 1).contains(&it.opinions.knows.len())
        }),
        Pointer::Doors => {
            parts(CardPart::Doors, &|it| it.access.is_closed || it.access.is_bus_closed)
        }
        Pointer::Votes => parts(CardPart::Votes, &|it| things.election_of(it.port).is_some()),
        Pointer::Countdown => parts(CardPart::Countdown, &|it| {
            matches!(it.opinions.candidacy, Some(Candidacy::Waiting { .. }))
        }),
        Pointer::Disk => parts(CardPart::Disk, &|it| Some(it.port) == master),
        Pointer::Backlog => parts(CardPart::Backlog, &|it| Some(it.port) == master),
    }
}
