//! Cookie tickets that authenticate the web app's WebSocket when a password is required.
//!
//! A browser that has the password sends it with every request, but Safari omits it from the
//! WebSocket handshake, and a page cannot add it. So the response to an authenticated request sets
//! a cookie with a ticket, which the browser sends automatically.
//!
//! A ticket is valid only for `/live`. It is random and reveals nothing about the password; scripts
//! cannot read it, and other sites cannot cause it to be sent. It is valid for ten to twenty
//! minutes: the app fetches `worlds.json` before each connection attempt, which renews it. An open
//! socket stays open.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

/// How long a ticket is issued. It is accepted for twice as long.
const ROTATION_PERIOD: Duration = Duration::from_secs(600);
const BYTES: usize = 32;

/// The tickets that are currently accepted. The newest is the one being issued.
#[derive(Debug, Default)]
pub struct Tickets(Mutex<Vec<Ticket>>);

#[derive(Debug)]
struct Ticket {
    text: String,
    made: Instant,
}

impl Tickets {
    /// Returns the `Set-Cookie` value that issues a ticket for `host`; `None` if the OS random
    /// source fails.
    pub fn cookie(&self, host: &str, now: Instant) -> Option<String> {
        let (name, seconds) = (name_for(host), ROTATION_PERIOD.as_secs());
        let ticket = self.issue(now)?;
        Some(format!("{name}={ticket}; Max-Age={seconds}; HttpOnly; SameSite=Strict"))
    }

    /// Whether the cookies of a request to `host` contain a valid ticket.
    pub fn admit(&self, cookies: &str, host: &str, now: Instant) -> bool {
        let name = name_for(host);
        let mut given = cookies.split(';').filter_map(|one| one.trim().split_once('='));
        given.any(|(known, ticket)| known == name && self.is_valid(ticket, now))
    }

    fn issue(&self, now: Instant) -> Option<String> {
        let mut tickets = self.0.lock().ok()?;
        tickets.retain(|ticket| now.duration_since(ticket.made) < 2 * ROTATION_PERIOD);
        match tickets.last() {
            Some(ticket) if now.duration_since(ticket.made) < ROTATION_PERIOD => {
                Some(ticket.text.clone())
            }
            Some(_) | None => {
                let mut bytes = [0; BYTES];
                getrandom::fill(&mut bytes).ok()?;
                let text = URL_SAFE_NO_PAD.encode(bytes);
                tickets.push(Ticket { text: text.clone(), made: now });
                Some(text)
            }
        }
    }

    fn is_valid(&self, given: &str, now: Instant) -> bool {
        let is_good = |ticket: &Ticket| {
            now.duration_since(ticket.made) < 2 * ROTATION_PERIOD
                && super::guard::constant_time_eq(ticket.text.as_bytes(), given.as_bytes())
        };
        self.0.lock().is_ok_and(|tickets| tickets.iter().any(is_good))
    }
}

/// Returns the cookie name for a host. It includes the port, because cookies are shared by all
/// ports of a host.
fn name_for(host: &str) -> String {
    let port = host.rsplit(':').next().filter(|port| port.parse::<u16>().is_ok());
    format!("hashslot-{}", port.unwrap_or("page"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOST: &str = "127.0.0.1:7878";

    fn given(cookie: &str) -> &str {
        cookie.split(';').next().unwrap()
    }

    #[test]
    fn a_ticket_is_taken_while_it_is_young_and_only_by_its_own_server() {
        let (tickets, begun) = (Tickets::default(), Instant::now());
        let cookie = tickets.cookie(HOST, begun).unwrap();
        assert!(cookie.ends_with("; HttpOnly; SameSite=Strict"), "{cookie}");
        let ticket = given(&cookie);
        let admits = |cookies: &str, after| tickets.admit(cookies, HOST, begun + after);
        assert!(admits(ticket, Duration::ZERO));
        assert!(admits(&format!("theme=dark; {ticket}; a=b"), ROTATION_PERIOD));
        assert!(!admits(ticket, 2 * ROTATION_PERIOD), "it is old");
        assert!(!tickets.admit(ticket, "127.0.0.1:7879", begun), "it is another server's");
        assert!(!Tickets::default().admit(ticket, HOST, begun), "the server was started again");
        for wrong in ["", "hashslot-7878=", "hashslot-7878", "hashslot-7878=AAAA", &ticket[1..]] {
            assert!(!admits(wrong, Duration::ZERO), "{wrong}");
        }
    }

    #[test]
    fn the_next_ticket_comes_before_the_last_one_is_refused() {
        let (tickets, begun) = (Tickets::default(), Instant::now());
        let first = tickets.cookie(HOST, begun).unwrap();
        assert_eq!(tickets.cookie(HOST, begun + ROTATION_PERIOD / 2), Some(first.clone()));
        let next = tickets.cookie(HOST, begun + ROTATION_PERIOD).unwrap();
        assert_ne!(next, first);
        for cookie in [&first, &next] {
            assert!(tickets.admit(
                given(cookie),
                HOST,
                begun + ROTATION_PERIOD + ROTATION_PERIOD / 2
            ));
        }
    }
}
