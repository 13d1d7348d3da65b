//! The memory fields of a client in CLIENT LIST.
//!
//! The rule (Redis 7.0, `networking.c: catClientInfoString, getClientMemoryUsage`, `server.c:
//! clientsCronResizeQueryBuffer, clientsCronResizeOutputBuffer`): a client has a query buffer,
//! which is freed after more than two idle seconds, and a reply buffer. Both grow with traffic and
//! shrink after a period of low use. The running command is still in the query buffer.
//!
//! How we differ: no allocator is modeled. The sizes were measured on a client with little traffic,
//! and they grow and shrink immediately. Pending replies are not counted.

use bytes::Bytes;

/// The recent peak size of a buffer in bytes, and the second at which that peak expires.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::server) struct Peak {
    bytes: u64,
    expires_at_s: u64,
}

impl Peak {
    /// Returns the initial peak of a new client's reply buffer, which counts as full.
    pub(in crate::server) fn initial(now_s: u64) -> Peak {
        Peak { bytes: REPLY_BUFFER_MAX, expires_at_s: now_s + 1 }
    }

    /// Records the current size as the peak for `ttl_s` seconds, unless the peak is higher.
    pub(in crate::server) fn raise(&mut self, bytes: usize, now_s: u64, ttl_s: u64) {
        let bytes = bytes as u64;
        if bytes >= self.at(now_s) {
            *self = Peak { bytes, expires_at_s: now_s + ttl_s };
        }
    }

    pub(in crate::server) fn at(self, now_s: u64) -> u64 {
        if now_s < self.expires_at_s { self.bytes } else { 0 }
    }
}

const REPLY_BUFFER_MIN: u64 = 1_024;
const REPLY_BUFFER_MAX: u64 = 16_384;

/// The inputs from which a client's memory fields are computed.
#[derive(Clone, Debug, Default)]
pub(in crate::server) struct ClientMemory {
    pub age_s: u64,
    pub idle_s: u64,
    /// The arguments of the running command.
    pub argv: Vec<Bytes>,
    /// The recent peak sizes of the query buffer and the reply buffer.
    pub peaks: [u64; 2],
    /// The number of unparsed bytes in the query buffer.
    pub unread: usize,
    /// The number of commands queued for EXEC, and the total size of their arguments in bytes.
    pub queued: (usize, u64),
    /// The number of subscribed channels, patterns and shard channels.
    pub subscriptions: [usize; 3],
    /// Whether the client references the shared replication buffer.
    pub stream: ReplStream,
}

/// Whether a client receives the replication stream.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::server) enum ReplStream {
    #[default]
    No,
    Yes,
}

impl ClientMemory {
    /// Formats the CLIENT LIST fields from `qbuf` to `tot-mem`.
    pub(in crate::server) fn fields(&self) -> String {
        const CLIENT: u64 = 768;
        const INPUT: u64 = 20_474;
        const INPUT_HEAD: u64 = 6;
        const NO_INPUT: u64 = 8;
        const INPUT_BIG: u64 = 32_768;
        const IDLE_S: u64 = 2;
        let [input_peak, output_peak] = self.peaks;
        let call = &self.argv;
        let input = self.unread as u64
            + if call.is_empty() { 0 } else { hashslot_store::command_len(call) };
        let args: u64 = call.iter().map(|arg| arg.len() as u64).sum();
        let big = if input_peak > INPUT_BIG { input_peak } else { 0 };
        let room = if self.idle_s > IDLE_S { 0 } else { INPUT.max(input).max(big) };
        let allocated = if room == 0 { NO_INPUT } else { room + INPUT_HEAD };
        let peak = output_peak.min(REPLY_BUFFER_MAX);
        let replies = peak.next_power_of_two().max(REPLY_BUFFER_MIN);
        let (blocks, in_blocks) = if self.stream == ReplStream::Yes { (1, 20_504) } else { (0, 0) };
        let (calls, queued) = self.queued;
        let total = CLIENT + allocated + replies + in_blocks + args + 8 * call.len() as u64;
        let total = total + queued + multi_queue_bytes(calls) + self.subscriptions();
        format!(
            "qbuf={input} qbuf-free={free} argv-mem={args} multi-mem={queued} rbs={replies} \
             rbp={peak} obl=0 oll={blocks} omem={in_blocks} tot-mem={total}",
            free = room.saturating_sub(input),
        )
    }

    fn subscriptions(&self) -> u64 {
        let [channels, patterns, shard_channels] = self.subscriptions;
        dict_bytes(channels) + 24 * patterns as u64 + dict_bytes(shard_channels)
    }
}

/// Returns the size in bytes of a MULTI queue, whose capacity starts at two and doubles when full.
fn multi_queue_bytes(calls: usize) -> u64 {
    if calls == 0 { 0 } else { 24 * calls.next_power_of_two().max(2) as u64 }
}

/// Returns the size in bytes of a hash table with its entries.
fn dict_bytes(entries: usize) -> u64 {
    if entries == 0 {
        0
    } else {
        24 * entries as u64 + 8 * entries.next_power_of_two().max(4) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected lines were recorded from a real server.
    #[test]
    fn a_client_takes_what_it_takes_on_a_real_server() {
        let call = ["CLIENT", "LIST"].map(Bytes::from);
        let later = ClientMemory::default();
        let now =
            ClientMemory { argv: call.to_vec(), peaks: [26, 16_384], ..ClientMemory::default() };
        for (held, fields) in [
            (
                now,
                "qbuf=26 qbuf-free=20448 argv-mem=10 multi-mem=0 rbs=16384 rbp=16384 obl=0 oll=0 \
                 omem=0 tot-mem=37658",
            ),
            (
                ClientMemory { queued: (1, 38), ..later.clone() },
                "qbuf=0 qbuf-free=20474 argv-mem=0 multi-mem=38 rbs=1024 rbp=0 obl=0 oll=0 omem=0 \
                 tot-mem=22358",
            ),
            (
                ClientMemory { idle_s: 3, subscriptions: [1, 0, 0], ..later.clone() },
                "qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=1024 rbp=0 obl=0 oll=0 omem=0 \
                 tot-mem=1856",
            ),
            (
                ClientMemory { peaks: [400_000, 5_000], ..later.clone() },
                "qbuf=0 qbuf-free=400000 argv-mem=0 multi-mem=0 rbs=8192 rbp=5000 obl=0 oll=0 \
                 omem=0 tot-mem=408966",
            ),
            (
                ClientMemory { stream: ReplStream::Yes, ..later },
                "qbuf=0 qbuf-free=20474 argv-mem=0 multi-mem=0 rbs=1024 rbp=0 obl=0 oll=1 \
                 omem=20504 tot-mem=42776",
            ),
        ] {
            assert_eq!(held.fields(), fields);
        }
    }
}
