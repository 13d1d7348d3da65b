//! Hello messages: how Sentinels discover each other and learn of a new master.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelSendHello, sentinelProcessHelloMessage`): a hello has
//! the address, id and epoch of its sender. It also names a master, with its config epoch. An
//! unknown sender replaces a known Sentinel with the same id or address. A master with a greater
//! config epoch replaces the known one.

use hashslot_base::Addr;

use super::{Group, MASTER};
use crate::io::alert::{Figure, Signal};
use crate::sentinel::context::Turn;
use crate::sentinel::instance::{Instance, Kind};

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
    pub(super) fn hello(&self, turn: &mut Turn) -> String {
        let (own, master) = (turn.server().listens_at(), self.announced());
        let sender = format!("{},{},{},{}", own.ip, own.port, turn.id(), turn.epoch());
        format!("{sender},{},{},{},{}", self.name, master.ip, master.port, self.config_epoch)
    }

    pub fn on_hello(&mut self, hello: &Hello, turn: &mut Turn) {
        if hello.group != self.name {
            return;
        }
        let known = self.fellow(&hello.id).filter(|&at| self.instances[at].addr() == hello.from);
        let at = known.unwrap_or_else(|| self.meet(hello, turn));
        self.instances[at].on_hello(turn.now_ms());
        turn.hear_epoch(hello.epoch);
        let is_newer = hello.config_epoch > self.config_epoch;
        self.config_epoch = self.config_epoch.max(hello.config_epoch);
        if is_newer && hello.master != self.master().addr() {
            let update = self.alert(Signal::Update, at).with(Figure::Epoch(hello.config_epoch));
            turn.because_of(update, |turn| self.switch_master(hello.master, turn));
        }
    }

    /// The index of the other Sentinel with this id.
    pub(super) fn fellow(&self, id: &str) -> Option<usize> {
        self.places(Kind::Sentinel).find(|&at| self.instances[at].id() == Some(id))
    }

    fn meet(&mut self, Hello { from, id, .. }: &Hello, turn: &mut Turn) -> usize {
        let moved = self.fellow(id);
        if let Some(at) = moved {
            self.forget_fellow(at, turn);
            let place = format!("ip {} port {} for {id}", from.ip, from.port);
            turn.tell(self.alert(Signal::FellowMoved, MASTER).saying(place));
        }
        if let Some(at) = self.find(Kind::Sentinel, *from) {
            turn.tell(self.alert(Signal::FellowReplaced, at));
            self.forget_fellow(at, turn);
        }
        let at = self.add(Instance::fellow(id, *from, turn.now_ms()));
        if moved.is_none() {
            turn.tell(self.alert(Signal::Fellow, at));
        }
        turn.save();
        at
    }
}
