//! One direction of a proxied connection: reads bytes, delays them, and writes them in order.

use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use hashslot_core::base::{Dice, Span};
use hashslot_core::sim::step::Port;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::mpsc::{Receiver, Sender, channel};
use tokio::time::{Instant, sleep_until};

use super::bus::{Piece, take_message};
use super::conditions::{Sky, Weather};

/// The initial retransmission timeout, which doubles with each loss.
const RESEND: Duration = Duration::from_millis(200);
const RESENDS_MAX: u32 = 10;
/// Maximum number of frames in flight before the sender is blocked.
const UNDER_WAY_MAX: usize = 4_096;
const CHUNK: usize = 16 * 1024;

/// One direction of a link, with access to its conditions.
#[derive(Clone)]
pub struct Direction {
    pub weather: Arc<Weather>,
    pub from: Port,
    pub to: Port,
    pub is_bus: bool,
}

/// Bytes in flight and their delivery time.
struct Parcel {
    due: Instant,
    bytes: Bytes,
}

/// Forwards bytes from `input` to `output` under the link's conditions, until either side closes.
pub async fn pump(direction: Direction, input: OwnedReadHalf, output: OwnedWriteHalf) {
    let (send, receive) = channel(UNDER_WAY_MAX);
    tokio::join!(take_in(direction, input, send), give_out(receive, output));
}

async fn take_in(direction: Direction, mut input: OwnedReadHalf, send: Sender<Parcel>) {
    let seed = u64::from(direction.from.number()) << 16 | u64::from(direction.to.number());
    let mut dice = Dice::new(seed, "a path", 0);
    let mut stream = BytesMut::new();
    let mut due = Instant::now();
    loop {
        stream.reserve(CHUNK);
        match input.read_buf(&mut stream).await {
            Ok(0) | Err(_) => return,
            Ok(_) => {}
        }
        let sky = direction.weather.sky(direction.from, direction.to);
        while let Some(piece) = next(&mut stream, direction.is_bus) {
            let Some(bytes) = kept(piece, &sky) else { continue };
            // Preserve order: a frame is never due before its predecessor.
            due = due.max(Instant::now() + delay(&sky, &mut dice));
            if send.send(Parcel { due, bytes }).await.is_err() {
                return;
            }
        }
    }
}

async fn give_out(mut receive: Receiver<Parcel>, mut output: OwnedWriteHalf) {
    while let Some(Parcel { due, bytes }) = receive.recv().await {
        sleep_until(due).await;
        if output.write_all(&bytes).await.is_err() {
            return;
        }
    }
    // Propagate the end of the stream; the peer may already be gone.
    let _ = output.shutdown().await;
}

fn next(stream: &mut BytesMut, is_bus: bool) -> Option<Piece> {
    match is_bus {
        true => take_message(stream),
        false if stream.is_empty() => None,
        false => Some(Piece::Plain(stream.split().freeze())),
    }
}

/// Returns a frame's bytes, or `None` if its message type is dropped.
fn kept(piece: Piece, sky: &Sky) -> Option<Bytes> {
    match piece {
        Piece::Message { number, .. } if sky.dropped.contains(&number) => None,
        Piece::Message { bytes, .. } | Piece::Plain(bytes) => Some(bytes),
    }
}

fn delay(sky: &Sky, dice: &mut Dice) -> Duration {
    let span = |span: Span| Duration::from_micros(span.micros());
    let jitter = match sky.jitter.micros() {
        0 => Duration::ZERO,
        most => Duration::from_micros(dice.below(most + 1)),
    };
    let losses = (0..RESENDS_MAX).take_while(|_| dice.below(100) < u64::from(sky.loss_percent));
    let resent: Duration = losses.map(|attempt| RESEND * 2_u32.pow(attempt)).sum();
    span(sky.latency) + jitter + resent
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loss_is_delay_by_the_clock_of_tcp() {
        let mut dice = Dice::new(1, "a path", 0);
        let sky = Sky { latency: Span::from_millis(10), loss_percent: 50, ..Sky::default() };
        let delays: Vec<u128> = (0..1_000).map(|_| delay(&sky, &mut dice).as_millis()).collect();
        assert!(delays.iter().all(|ms| [10, 210, 610, 1_410].contains(ms) || *ms > 3_000));
        let lost = delays.iter().filter(|&&ms| ms > 10).count();
        assert!((400..600).contains(&lost), "{lost} of 1000");
    }

    #[test]
    fn a_good_path_takes_no_time_and_a_jittery_one_some() {
        let mut dice = Dice::new(1, "a path", 0);
        assert_eq!(delay(&Sky::default(), &mut dice), Duration::ZERO);
        let sky = Sky { jitter: Span::from_millis(5), ..Sky::default() };
        let delays: Vec<Duration> = (0..1_000).map(|_| delay(&sky, &mut dice)).collect();
        assert!(delays.iter().all(|delay| *delay <= Duration::from_millis(5)));
        assert!(delays.iter().any(|delay| *delay > Duration::from_millis(4)));
    }
}
