//! Holds the things of a picture to the run. Each check reads the world or the trace by itself.

use std::collections::BTreeMap;

use hashslot_base::slot_of_key;
use hashslot_lab::ViewState;
use hashslot_node::Fact;
use hashslot_sim::event::EventKind;
use hashslot_sim::step::{DiskState, Port, Step};
use hashslot_sim::{Level, Session, Trace, World};
use hashslot_stage::markup::{Attribute, Element};
use hashslot_stage::{EstimatedWidths, Markup};
use hashslot_view::designs::Design;
use hashslot_view::scene::things::{Content, Delivery, NodeTiles, Succession, TileState};
use hashslot_view::{ProcessStatus, RoleOnStage, owner_in};

use super::overlap::Boxes;

/// The most lost tiles of one node.
const LOST_MAX: u64 = 128;

/// The checks of one chapter, with the numbers of things that they have seen.
#[derive(Default)]
pub struct Truth {
    /// The node that had each shard's crown in the last frame.
    crowned: BTreeMap<u16, u16>,
    pub seen: Seen,
}

#[derive(Debug, Default)]
pub struct Seen {
    pub uncopied: usize,
    pub misplaced: usize,
    pub lost: usize,
    pub tokens: usize,
    pub successions: usize,
    /// The places of tables.
    pub entries: usize,
    pub disks: usize,
}

fn has_key(session: &Session, port: u16, key: &str) -> bool {
    let world = session.world();
    let server = world.server(world.find(Port::new(port).unwrap()).unwrap()).unwrap();
    server.node.keyspace().get_stored(key.as_bytes()).is_some()
}

/// The texts within the elements that have `class`.
fn texts_of(markup: &Markup, class: &str) -> Vec<String> {
    let has_class = |element: &Element| {
        let mut classes = element.attributes.iter().filter(|(name, _)| *name == Attribute::Class);
        classes.any(|(_, value)| value.split(' ').any(|it| it == class))
    };
    match markup {
        Markup::Element(element) if has_class(element) => Boxes::of(markup).into_texts(),
        Markup::Element(Element { children: parts, .. }) | Markup::List(parts) => {
            parts.iter().flat_map(|part| texts_of(part, class)).collect()
        }
        _ => Vec::new(),
    }
}

impl Truth {
    /// Forgets the last frame, since the next one is of another run.
    pub fn begin_again(&mut self) {
        self.crowned.clear();
    }

    pub fn check(&mut self, shown: &ViewState, session: &Session) {
        for tiles in &shown.picture.scene.things.tiles {
            self.check_held(shown, session, tiles);
            self.check_lost(shown, session, tiles);
        }
        self.check_tokens(shown, session);
        self.check_crowns(shown);
    }

    /// A drawn table is the node's own, and a disk is what a restart would load.
    pub fn check_cards(&mut self, markup: &Markup, world: &World) {
        let card = match markup {
            Markup::NodeCard(card) => card,
            Markup::List(parts) => return parts.iter().for_each(|it| self.check_cards(it, world)),
            Markup::Element(it) => {
                return it.children.iter().for_each(|it| self.check_cards(it, world));
            }
            _ => return,
        };
        let port = Port::new(card.port).unwrap();
        let drawn = Markup::from(card.image(&EstimatedWidths));
        let own = world.node(port).unwrap();

        let knows = |name: &String| {
            own.peer_view(world.node(Port::parse(name).unwrap()).unwrap().id()).is_some()
        };
        let entries = [texts_of(&drawn, "member"), texts_of(&drawn, "added")].concat();
        assert!(entries.iter().all(knows), "{port} does not know all of {entries:?}");
        let gaps = texts_of(&drawn, "missing").len();
        let others = Vec::from_iter(world.servers().map(|(_, it, _)| it).filter(|it| *it != port));
        if entries.len() + gaps == others.len() {
            assert_eq!(entries.len(), others.iter().filter(|it| knows(&it.to_string())).count());
        }
        self.seen.entries += entries.len() + gaps;

        for label in texts_of(&drawn, "store").iter().filter(|it| it.starts_with("disk: ")) {
            let (mut copy, mut trace) = (world.clone(), Trace::new(Level::Off));
            copy.apply(&Step::Kill(port), &mut trace);
            copy.apply(&Step::Restart { node: port, data: DiskState::Keep }, &mut trace);

            let drawn: usize = label.split(' ').nth(1).unwrap().parse().unwrap_or(0);
            assert_eq!(drawn, copy.node(port).unwrap().keyspace().len(), "the disk of {port}");
            self.seen.disks += 1;
        }
    }

    fn check_held(&mut self, shown: &ViewState, session: &Session, tiles: &NodeTiles) {
        let (port, shards) = (tiles.port, &shown.picture.scene.shards);
        let shard = shards.iter().find(|(node, _)| *node == port).unwrap().1;

        // A master that has stopped is no copy: it drops its data when it returns as a replica.
        let is_stopped_master = |peer: u16| {
            let node = shown.picture.stage.nodes.iter().find(|node| node.port == peer).unwrap();
            node.truth == ProcessStatus::Gone && node.role == RoleOnStage::Master
        };
        let is_peer =
            |&&(node, its): &&(u16, u16)| node != port && its == shard && !is_stopped_master(node);
        let peers = || shards.iter().filter(is_peer);

        for tile in &tiles.held {
            assert!(has_key(session, port, &tile.key), "{port} lacks {tile:?}");

            // The shop writes each order once, so a peer that has its key has its copy.
            let is_copied = peers().any(|&(peer, _)| has_key(session, peer, &tile.key));
            match tile.state {
                TileState::Uncopied | TileState::Unconfirmed => {
                    let is_written_once = shown.task().is_some() && tile.key.starts_with("order:");
                    assert!(!(is_copied && is_written_once), "{port}: {tile:?}");
                    self.seen.uncopied += 1;
                }
                TileState::Misplaced(asked) => {
                    assert_ne!(asked, port);
                    self.seen.misplaced += 1;
                }
                TileState::Held => {}
                TileState::Lost => panic!("{port} holds {tile:?}"),
            }
        }

        let keys = shown.picture.stage.nodes.iter().find(|node| node.port == port).unwrap().keys;
        let counted = tiles.older + tiles.held.len() as u64;
        assert!(counted == keys || counted < keys && !tiles.lost.is_empty(), "{port}: {counted}");
    }

    fn check_lost(&mut self, shown: &ViewState, session: &Session, tiles: &NodeTiles) {
        let sales = session.world().requests().sales().at_node(Port::new(tiles.port).unwrap());
        assert_eq!(tiles.lost.len() as u64, sales.lost.min(LOST_MAX), "{}", tiles.port);

        for tile in &tiles.lost {
            let owner = owner_in(&shown.picture.stage.ring, slot_of_key(tile.key.as_bytes()));
            assert!(owner.is_none_or(|owner| !has_key(session, owner, &tile.key)), "{tile:?}");
        }
        self.seen.lost += tiles.lost.len();
    }

    fn check_tokens(&mut self, shown: &ViewState, session: &Session) {
        let (world, trace) = (session.world(), session.trace());
        let actor = |port: u16| world.find(Port::new(port).unwrap()).unwrap();

        for election in &shown.picture.scene.things.elections {
            let to = world.server(actor(election.candidate)).unwrap().node.id();
            let vote = Fact::VoteGranted { to, epoch: election.epoch };
            for token in &election.tokens {
                let mut past = (0..shown.until).rev().filter_map(|position| trace.get(position));
                let was_cast = past.any(|event| {
                    event.id.owner == actor(token.voter)
                        && matches!(&event.kind, EventKind::Fact(fact) if **fact == vote)
                });
                assert!(was_cast, "{token:?} of {election:?}");

                let (from, to) = (token.voter, election.candidate);
                let arrow = Delivery { from, to, content: Content::Vote { epoch: election.epoch } };
                assert!(shown.picture.scene.things.deliveries.contains(&arrow), "{arrow:?}");
                self.seen.tokens += 1;
            }
        }
    }

    /// A crown that has moved has its reason, and an elected one all its votes.
    fn check_crowns(&mut self, shown: &ViewState) {
        let (things, shards) = (&shown.picture.scene.things, &shown.picture.scene.shards);
        for crown in things.crowns.iter().filter(|crown| !crown.is_outdated) {
            let shard = shards.iter().find(|(port, _)| *port == crown.port).unwrap().1;
            if self.crowned.insert(shard, crown.port).is_none_or(|before| before == crown.port) {
                continue;
            }

            let has_sentinels =
                shown.picture.stage.nodes.iter().any(|it| it.role == RoleOnStage::Sentinel);
            match crown.succession {
                Succession::Elected => {
                    let election = things.election_of(crown.port).expect("the votes are shown");
                    let arrived = election.tokens.iter().filter(|token| token.has_arrived).count();
                    assert!(arrived as u64 >= election.needed, "{election:?}");
                }
                Succession::Unasked => assert!(!shown.picture.scene.designs.is_redis()),
                // Sentinels appoint a master, and the old one starts as a master again.
                Succession::Appointed | Succession::Founded if has_sentinels => {}
                // Under this design, an old master takes the crown back by its claim alone.
                Succession::Founded if shown.picture.scene.designs.has(Design::LastClaimWins) => {}
                other => panic!("the crown has gone to {} as {other:?}", crown.port),
            }
            self.seen.successions += 1;
        }
    }
}
