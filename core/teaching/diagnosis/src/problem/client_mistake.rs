//! A real client does not follow the cluster protocol.

use std::cmp::Reverse;

use hashslot_message::{Message, Sentence, sentence};
use hashslot_sim::requests::Mistake;
use hashslot_sim::step::Port;
use hashslot_view::clients::Finding;

use super::{Class, Rules};
use crate::evidence::Context;
use crate::evidence::world::Cluster;
use crate::sorting::Arrange;
use crate::{Advice, Wording, wording};

/// A client has made a mistake, first at `node`.
#[derive(Clone, Debug)]
pub struct ClientMistake {
    pub(super) node: Port,
    client: Message,
    evidence: Message,
    advice: Message,
}

/// Finds one mistake of each kind in the cluster: the newest at the asked node, or else anywhere.
pub fn in_record(Context { cluster, subject, past }: Context) -> Vec<ClientMistake> {
    let mut mistakes = cluster.world.requests().mistakes(cluster.world.now());
    mistakes.retain(|mistake| cluster.contains(mistake.node));
    mistakes.arrange_by(|mistake| {
        (mistake.kind, mistake.node != subject.port, Reverse(mistake.last_at))
    });
    mistakes.dedup_by_key(|mistake| mistake.kind);
    let problem = |mistake: &Mistake| {
        let Finding { evidence, advice, examples, .. } =
            Finding::of(mistake, cluster.world.origin());
        let evidence =
            examples.into_iter().map(|example| example.text).fold(evidence, Message::then);
        let client = wording::clients([mistake.client], past);
        ClientMistake { node: mistake.node, client, evidence, advice }
    };
    mistakes.iter().map(problem).collect()
}

impl Rules for ClientMistake {
    fn class(&self) -> Class {
        Class::separate("clients-in-production")
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-client-mistake",
            "Check the code of {client}. {evidence}",
            client = self.client,
            evidence = self.evidence
        )
    }

    fn advice(&self, _: &Cluster) -> Option<Advice> {
        Some(Advice::Specific(Sentence::keyed("advice-client-mistake", self.advice.clone())))
    }
}
