//! The rules of sed: `s/OLD/NEW/` with or without `g`, and `d`, each perhaps after `/PATTERN/`.

use crate::Problem;
use crate::filters::OUTPUT_BYTES_MAX;
use crate::pattern::Pattern;

const RULES_MAX: usize = 50;
const PIECES_MAX: usize = 10;

pub(crate) struct Rule {
    address: Option<Pattern>,
    /// `None` for `d`.
    replacement: Option<Replacement>,
}

struct Replacement {
    old: Pattern,
    /// The new text, cut at each `&`.
    pieces: Vec<String>,
    is_global: bool,
}

pub(crate) fn parse(scripts: &[&str], is_extended: bool) -> Result<Vec<Rule>, Problem> {
    let mut rules = Vec::new();
    for script in scripts {
        let mut rest = *script;
        loop {
            let rule = parse_rule(&mut rest, is_extended).filter(|_| rules.len() < RULES_MAX);
            rules.push(rule.ok_or_else(|| Problem::Unsupported(format!("sed {script}")))?);
            rest = rest.trim_start_matches([' ', ';', '\n']);
            if rest.is_empty() {
                break;
            }
        }
    }
    Ok(rules)
}

fn parse_rule(rest: &mut &str, is_extended: bool) -> Option<Rule> {
    // An empty pattern would mean the last one that was used.
    let pattern = |text: &str| Pattern::regex(text, is_extended).filter(|_| !text.is_empty());
    *rest = rest.trim_start();
    let mut address = None;
    if eat(rest, '/') {
        address = Some(pattern(until(rest, '/')?)?);
    }

    let mut replacement = None;
    if !eat(rest, 'd') {
        let delimiter = rest.strip_prefix('s')?.chars().next()?;
        *rest = rest.get(2..).filter(|_| "/|#@,:!%_~=".contains(delimiter))?;
        let old = until(rest, delimiter).filter(|old| !old.contains("\\|") || delimiter != '|')?;
        let pieces = pieces(until(rest, delimiter)?)?;
        replacement = Some(Replacement { old: pattern(old)?, pieces, is_global: eat(rest, 'g') });
    }

    *rest = rest.trim_start_matches(' ');
    (rest.is_empty() || rest.starts_with([';', '\n'])).then_some(Rule { address, replacement })
}

fn eat(rest: &mut &str, mark: char) -> bool {
    rest.strip_prefix(mark).map(|after| *rest = after).is_some()
}

/// Takes the text before the next delimiter without a backslash, which must be in the same line.
fn until<'a>(rest: &mut &'a str, delimiter: char) -> Option<&'a str> {
    let mut characters = rest.char_indices();
    loop {
        match characters.next()? {
            (_, '\n') => return None,
            (_, '\\') => _ = characters.next(),
            (at, character) if character == delimiter => {
                let text = &rest[..at];
                *rest = characters.as_str();
                return Some(text);
            }
            _ => {}
        }
    }
}

fn pieces(text: &str) -> Option<Vec<String>> {
    let mut pieces = vec![String::new()];
    let mut rest = text.chars();
    while let Some(character) = rest.next() {
        match character {
            '&' => pieces.push(String::new()),
            '\\' => pieces.last_mut()?.push(match rest.next()? {
                'n' => '\n',
                't' => '\t',
                quoted if quoted.is_alphanumeric() => return None,
                quoted => quoted,
            }),
            _ => pieces.last_mut()?.push(character),
        }
    }
    Some(pieces).filter(|pieces| pieces.len() <= PIECES_MAX)
}

pub(crate) fn apply(rules: &[Rule], text: &str) -> Result<String, Problem> {
    let mut output = String::new();
    let mut produced = 0;
    'lines: for whole in text.split_inclusive('\n') {
        let mut line = whole.trim_end_matches('\n').to_owned();
        for rule in rules {
            if rule.address.as_ref().is_some_and(|address| !address.is_in(&line)) {
                continue;
            }
            let Some(replacement) = &rule.replacement else { continue 'lines };
            line = replacement.apply(&line)?;

            // Each rule reads what the one before has made, so all of that counts.
            produced += line.len();
            if produced > OUTPUT_BYTES_MAX {
                return Err(Problem::TooLarge);
            }
        }
        output += &line;
        output.extend(whole.ends_with('\n').then_some('\n'));
    }
    Ok(output)
}

impl Replacement {
    fn apply(&self, line: &str) -> Result<String, Problem> {
        let characters = Vec::from_iter(line.chars());
        let ends = self.old.ends(&characters);
        let mut output = String::new();
        let mut last_end = None;
        let mut at = 0;
        while at <= characters.len() {
            // An empty match right after another match does not count.
            let is_wanted = self.is_global || last_end.is_none();
            let Some(end) = ends[at].filter(|&end| is_wanted && last_end != Some(end)) else {
                output.extend(characters.get(at));
                at += 1;
                continue;
            };

            for (index, piece) in self.pieces.iter().enumerate() {
                output.extend(if index > 0 { &characters[at..end] } else { &[] });
                output += piece;
                if output.len() > OUTPUT_BYTES_MAX {
                    return Err(Problem::TooLarge);
                }
            }
            (last_end, at) = (Some(end), end);
        }
        Ok(output)
    }
}
