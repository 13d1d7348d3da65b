//! Classifies the error replies on a connection, and reports those that the request itself causes.

use bytes::Bytes;
use hashslot_store::{Reply, Spec};

use super::Link;
use crate::client::parse_redirect;
use crate::directory::endpoint_of;
use crate::requests::accounts::Accounts;
use crate::requests::nodes::Context;
use crate::requests::scripts::script_id;
use crate::requests::{Answer, KeyPair, MistakeKind, Refusal, Request, Seen};

impl Link {
    pub(super) fn classify(&self, error: &str, context: &Context) -> Answer {
        let asked = context.network.paths().host(self.node).addr.map(endpoint_of);
        match asked.and_then(|asked| parse_redirect(&Reply::error(error), asked, context.hosts)) {
            Some(redirect) => {
                let node = context.node_at(redirect.to);
                let to = node.and_then(|node| context.port(node));
                let server = node.and_then(|node| context.server(node));
                let is_up = server.is_some_and(|server| server.is_running());
                Answer::Redirected { kind: redirect.kind, slot: redirect.slot, to, is_up }
            }
            None => Answer::Refused(Refusal::of_error(error)),
        }
    }

    /// Classifies the error of a request that did not block, whose arguments are still at hand.
    pub(super) fn on_error(
        &self,
        (spec, args): (&Spec, &[Bytes]),
        (request, pair): (Request, Option<KeyPair>),
        error: &str,
        accounts: &mut Accounts,
        context: &Context,
    ) -> Answer {
        let answer = self.classify(error, context);
        let Answer::Refused(refusal) = answer else { return answer };

        if refusal == Refusal::NoScript
            && let Some(script) = script_id(spec, args)
            && !accounts.missing_scripts.on_missing(self.node, script, context.now)
        {
            return Answer::ScriptNeeded;
        }

        if let Some(kind) = self.mistake_behind(refusal, &request, context) {
            let pair = pair.filter(|_| kind == MistakeKind::CrossSlot);
            self.observe(Seen::Incompatible { kind, request, pair }, accounts, context.now);
        }
        answer
    }

    fn mistake_behind(
        &self,
        refusal: Refusal,
        request: &Request,
        context: &Context,
    ) -> Option<MistakeKind> {
        let node = &context.server(self.node)?.node;
        match refusal {
            _ if node.is_standalone() => None,
            Refusal::CrossSlot => Some(MistakeKind::CrossSlot),
            Refusal::OtherDatabase => Some(MistakeKind::OtherDatabase),
            Refusal::SortPattern => Some(MistakeKind::SortPattern),
            Refusal::NonLocalKey => {
                // On a replica or in an open slot, a key of the script's own slot can fail too.
                let is_open = node.open_slots().any(|(slot, _)| Some(slot) == request.slot());
                (node.is_master() && !is_open).then_some(MistakeKind::UndeclaredKey)
            }
            _ => None,
        }
    }
}
