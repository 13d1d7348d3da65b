//! redis-cli without `--cluster`: one command, or `--scan`.

use bytes::Bytes;
use hashslot_base::SimDuration;
use hashslot_store::{PrintForm, Reply, print_reply};

use super::key_statistics;
use super::options::Mode;
use super::program::{Program, Then, words};
use crate::client::{Endpoint, Redirect, parse_redirect};

/// The real tool has no limit, and would never end between two nodes that name each other.
const REDIRECTS_MAX: u32 = 16;
pub(super) const CLOSED: &str = "Error: Server closed the connection";

pub(super) fn run(p: &mut Program) {
    let options = p.options.clone();
    let node = p.endpoint_of(&options.server);
    open(p, node, options.server.to_string());
    match &options.mode {
        Mode::Command(args) => {
            let (args, interval) = (args.clone(), options.interval);
            p.each(0..options.repeat, move |p, round| {
                if round > 0 && interval > SimDuration::ZERO {
                    p.sleep(interval);
                }
                send(p, node, args.clone(), REDIRECTS_MAX);
            });
        }
        Mode::Scan => match options.statistic {
            Some(statistic) => key_statistics::run(p, node, statistic),
            None => scan(p, node, Bytes::from("0"), |p, keys| {
                keys.iter().for_each(|key| show(p, &words("SCAN"), key));
            }),
        },
        Mode::Interactive | Mode::Cluster(_) | Mode::Message { .. } => {}
    }
}

/// Connects, and prepares the connection as the options say. An error in that is only printed.
fn open(p: &mut Program, node: Endpoint, name: String) {
    p.connect(node, name);
    let database = p.options.database;
    let preparations = [
        p.options.auth_command().map(|args| ("AUTH".to_owned(), args)),
        (database != 0).then(|| format!("SELECT {database}")).map(|it| (it.clone(), words(it))),
        p.options.is_resp3.then(|| ("HELLO 3".to_owned(), words("HELLO 3"))),
    ];
    for (name, args) in preparations.into_iter().flatten() {
        p.call(node, args, move |p, reply| {
            if let Some(Reply::Error(error)) = reply {
                p.say(format!("{name} failed: {error}"));
            }
        });
    }
}

fn send(p: &mut Program, node: Endpoint, args: Vec<Bytes>, redirects_left: u32) {
    p.call(node, args.clone(), move |p, reply| {
        let Some(reply) = reply else {
            if !args[0].eq_ignore_ascii_case(b"shutdown") {
                p.fail_with(CLOSED);
            }
            return;
        };
        let may_follow = p.options.follows_redirects && redirects_left > 0;
        let Some(redirect) = parse_redirect(&reply, node, &p.hosts).filter(|_| may_follow) else {
            return show(p, &args, &reply);
        };
        open(p, redirect.to, redirect.to.to_string());
        if redirect.kind == Redirect::Ask && !p.hosts.omits_asking {
            p.call(redirect.to, words("ASKING"), |_, _| {});
        }
        send(p, redirect.to, args.clone(), redirects_left - 1);
    });
}

fn show(p: &mut Program, args: &[Bytes], reply: &Reply) {
    p.fails_silently = matches!(reply, Reply::Error(_));
    let form = if p.options.is_raw { PrintForm::Raw } else { PrintForm::of_call(args) };
    let text = print_reply(reply, form);
    p.say(text.strip_suffix('\n').unwrap_or(&text));
}

/// Scans from `cursor` to the end, and passes the keys of each page to `on_page`.
pub(super) fn scan(
    p: &mut Program,
    node: Endpoint,
    cursor: Bytes,
    on_page: impl Then<Vec<Reply>> + Copy,
) {
    let pattern = p.options.pattern.iter().flat_map(|it| [Bytes::from("MATCH"), it.clone()]);
    let args = [Bytes::from("SCAN"), cursor].into_iter().chain(pattern).collect();
    p.call(node, args, move |p, reply| match reply {
        Some(Reply::Array(parts)) => {
            let [Reply::Bulk(cursor), Reply::Array(keys)] = &parts[..] else { return p.fail() };
            on_page(p, keys.clone());
            if cursor != "0" {
                scan(p, node, cursor.clone(), on_page);
            }
        }
        Some(Reply::Error(error)) => p.fail_with(format!("SCAN error: {error}")),
        _ => p.fail_with(CLOSED),
    });
}
