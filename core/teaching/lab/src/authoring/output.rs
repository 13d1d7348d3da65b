//! Expected output that also holds for other seeds and on real nodes: node ids and random numbers
//! become wildcards.

use hashslot_lesson::format::{escape, trimmed};
use hashslot_sim::World;

/// Longer output is cut to `LINES_KEPT` lines and `...`.
const LINES_MAX: usize = 30;
const LINES_KEPT: usize = 10;
/// The line that makes the order of the lines below it free.
pub const UNORDERED: &str = "unordered";
/// The number of digits to which `redis-cli --cluster` abbreviates a node id.
const SHORT_ID_LENGTH: usize = 8;
/// The number of digits of a Unix time in milliseconds.
const TIMESTAMP_LENGTH: usize = 13;

/// Returns printed lines as expected output, with wildcards for node ids.
pub fn written(printed: &[String], world: &World) -> Vec<String> {
    let write = |line: &String| match escape(line.trim_end()) {
        literal if literal.starts_with('\\') => literal,
        line => with_short_id_wildcards(with_id_wildcards(&line, world), world),
    };
    trimmed(printed).iter().map(write).collect()
}

/// Replaces each node id in `text` by `<id PORT>`.
pub fn with_id_wildcards(text: &str, world: &World) -> String {
    let replace = |text: String, (id, port)| text.replace::<&String>(&id, &format!("<id {port}>"));
    match text.len() < 40 {
        true => text.to_owned(),
        false => {
            let ids = world.servers().map(|(_, port, server)| (server.node.id().to_string(), port));
            ids.fold(text.to_owned(), replace)
        }
    }
}

/// Replaces each abbreviated node id, as in `(07c37dfe...)`, by `<any>`.
fn with_short_id_wildcards(line: String, world: &World) -> String {
    if !line.contains("...)") {
        return line;
    }
    world.node_ids().fold(line, |line, (_, id)| {
        line.replace(&format!("({}...)", &id.to_string()[..SHORT_ID_LENGTH]), "(<any>...)")
    })
}

/// Merges one step's outputs under several RNG seeds into one expected output. If they differ in
/// more than numbers and line order, `outputs[0]` (the lesson's own seed) is the basis.
pub fn expected(outputs: &[Vec<String>]) -> Vec<String> {
    let sorted = |lines: &Vec<String>| {
        let mut lines = lines.clone();
        lines.sort_by_cached_key(|line| without_numbers(line));
        lines
    };
    if let Some(lines) = merged(outputs) {
        return shortened(lines);
    }
    match merged(&outputs.iter().map(sorted).collect::<Vec<_>>()) {
        Some(lines) => [UNORDERED.to_owned()].into_iter().chain(shortened(lines)).collect(),
        None => shortened(common_ends(outputs)),
    }
}

/// Returns the leading and trailing lines that all outputs share, with `...` between them. If the
/// first output has at most `LINES_KEPT` lines, it is returned whole.
fn common_ends(outputs: &[Vec<String>]) -> Vec<String> {
    let own = &outputs[0];
    if own.len() <= LINES_KEPT {
        return own.clone();
    }
    let is_head = |&count: &usize| outputs.iter().all(|output| output.starts_with(&own[..count]));
    let head = (1..own.len()).take_while(is_head).count();
    let is_tail = |&count: &usize| {
        outputs.iter().all(|output| output[head..].ends_with(&own[own.len() - count..]))
    };
    let tail = (1..own.len() - head).take_while(is_tail).count();
    [&own[..head], &["...".to_owned()], &own[own.len() - tail..]].concat()
}

/// Cuts long output to its first lines and `...`.
pub fn shortened(mut lines: Vec<String>) -> Vec<String> {
    if lines.len() > LINES_MAX {
        lines.truncate(LINES_KEPT);
        lines.retain(|line| line != "...");
        lines.push("...".to_owned());
    }
    lines
}

/// Merges outputs line by line; `None` unless they differ only in numbers.
pub fn merged(outputs: &[Vec<String>]) -> Option<Vec<String>> {
    let own =
        outputs.first().filter(|own| outputs.iter().all(|output| output.len() == own.len()))?;
    let merge = |index: usize| {
        let all: Vec<Vec<&str>> = outputs.iter().map(|lines| tokens(&lines[index])).collect();
        let first =
            all.first().filter(|first| all.iter().all(|tokens| tokens.len() == first.len()))?;
        // CLUSTER NODES rounds some times to seconds, so a few seeds often agree on them by chance.
        let is_node_line = own[index].starts_with("<id ");
        let is_time =
            |token: &str| is_node_line && token.len() == TIMESTAMP_LENGTH && is_number(token);
        let token =
            |(at, &token): (usize, &&str)| match all.iter().all(|tokens| tokens[at] == token) {
                true if is_time(token) => Some("<int>".to_owned()),
                true => Some(token.to_owned()),
                false => all.iter().all(|tokens| is_number(tokens[at])).then(|| "<int>".to_owned()),
            };
        first.iter().enumerate().map(token).collect::<Option<String>>()
    };
    (0..own.len()).map(merge).collect()
}

/// Returns a line without its numbers, other than those in `<id PORT>`.
pub fn without_numbers(line: &str) -> String {
    tokens(line).into_iter().filter(|token| !is_number(token)).collect()
}

fn is_number(token: &str) -> bool {
    token.bytes().all(|byte| byte.is_ascii_digit())
}

/// Splits a line into numbers, id wildcards and single characters.
fn tokens(mut line: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    while let Some(first) = line.chars().next() {
        let length = match first {
            '0'..='9' => line.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(line.len()),
            _ if line.starts_with("<id ") => line.find('>').map_or(line.len(), |at| at + 1),
            _ => first.len_utf8(),
        };
        tokens.push(&line[..length]);
        line = &line[length..];
    }
    tokens
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_in_cluster_nodes_is_a_wildcard_even_if_all_seeds_agree() {
        let lines = ["<id 7000> :7000@17000 master - 0 1767225607000 1", "(integer) 1767225607000"];
        let output = lines.map(str::to_owned).to_vec();
        let wanted = ["<id 7000> :7000@17000 master - 0 <int> 1", lines[1]];
        assert_eq!(expected(&[output.clone(), output]), wanted);
    }
}
