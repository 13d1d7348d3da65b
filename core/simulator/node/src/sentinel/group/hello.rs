//! Hello messages: how Sentinels discover each other and learn of a new master.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelSendHello, sentinelProcessHelloMessage`): a hello has
//! the address, id and epoch of its sender. It also names a master, with its config epoch. An
//! unknown sender replaces a known Sentinel with the same id or address. A master with a greater
//! config epoch replaces the known one.

use hashslot_base::Addr;

use super::{Group, MASTER};
use crate::io::alert::{Figure, Signal};
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::{Instance, InstanceKind};

pub struct Hello {
    from: Addr,
    id: String,
    epoch: u64,
    group: String,
    master: Addr,
    config_epoch: u64,
}

impl Hello {
    pub fn parse(text: &str) -> Option<Hello> {
        let words: Vec<&str> = text.split(',').collect();
        let [ip, port, id, epoch, group, master_ip, master_port, config_epoch] = words[..] else {
            return None;
        };
        Some(Hello {
            from: Addr::parse(ip, port)?,
            id: id.to_owned(),
            epoch: epoch.parse().ok()?,
            group: group.to_owned(),
            master: Addr::parse(master_ip, master_port)?,
            config_epoch: config_epoch.parse().ok()?,
        })
    }
}

impl Group {
    pub(super) fn hello(&self, ctx: &mut SentinelContext) -> String {
        let (own, master) = (ctx.server().listen_addr(), self.current_master_addr());
        let sender = format!("{},{},{},{}", own.ip, own.port, ctx.id(), ctx.epoch());
        format!("{sender},{},{},{},{}", self.name, master.ip, master.port, self.config_epoch)
    }

    pub fn on_hello(&mut self, hello: &Hello, ctx: &mut SentinelContext) {
        if hello.group != self.name {
            return;
        }
        let known =
            self.find_sentinel(&hello.id).filter(|&at| self.instances[at].addr() == hello.from);
        let at = known.unwrap_or_else(|| self.add_sentinel(hello, ctx));
        self.instances[at].on_hello(ctx.now_ms());
        ctx.observe_epoch(hello.epoch);
        let is_newer = hello.config_epoch > self.config_epoch;
        self.config_epoch = self.config_epoch.max(hello.config_epoch);
        if is_newer && hello.master != self.master().addr() {
            let update = self.alert(Signal::Update, at).with(Figure::Epoch(hello.config_epoch));
            ctx.emit_then(update, |ctx| self.switch_master(hello.master, ctx));
        }
    }

    /// The index of the other Sentinel with this id.
    pub(super) fn find_sentinel(&self, id: &str) -> Option<usize> {
        self.indices(InstanceKind::Sentinel).find(|&at| self.instances[at].id() == Some(id))
    }

    fn add_sentinel(&mut self, Hello { from, id, .. }: &Hello, ctx: &mut SentinelContext) -> usize {
        let moved = self.find_sentinel(id);
        if let Some(at) = moved {
            self.remove_sentinel(at, ctx);
            let place = format!("ip {} port {} for {id}", from.ip, from.port);
            ctx.emit(self.alert(Signal::FellowMoved, MASTER).append(place));
        }
        if let Some(at) = self.find(InstanceKind::Sentinel, *from) {
            ctx.emit(self.alert(Signal::FellowReplaced, at));
            self.remove_sentinel(at, ctx);
        }
        let at = self.add(Instance::sentinel(id, *from, ctx.now_ms()));
        if moved.is_none() {
            ctx.emit(self.alert(Signal::Fellow, at));
        }
        ctx.flush_config();
        at
    }
}
