//! The programs that turn text into text: grep, head, tail, wc, sort, cut, tr, awk, sed and cat.

use crate::options::Options;
use crate::pattern::Pattern;
use crate::{Problem, sed};

pub(crate) const FILTERS: &str = "awk cat cut grep head sed sort tail tr wc";
/// The most bytes that a filter makes, if it can make more than it reads.
pub(crate) const OUTPUT_BYTES_MAX: usize = 2 << 20;
/// The most patterns of grep, fields of awk, and ranges of cut.
const ITEMS_MAX: usize = 20;

/// Pipes the output of a program through the [`filters`](crate::Call::filters) of its call.
pub fn filtered(filters: &[Vec<String>], text: &str) -> Result<String, Problem> {
    let mut text = text.to_owned();
    for words in filters {
        let words = Vec::from_iter(words.iter().map(String::as_str));
        let filter = Filter::parse(&words)?;
        if !filter.options.operands.is_empty() {
            return Err(Problem::Unsupported(words.join(" ")));
        }
        text = filter.apply(&text, "")?;
    }
    Ok(text)
}

pub(crate) struct Filter<'a> {
    kind: Kind,
    /// Its operands are the files to read.
    pub options: Options<'a>,
}

enum Kind {
    Cat,
    Grep(Vec<Pattern>),
    Head(usize),
    Tail(usize),
    /// `tail -n +N`
    From(usize),
    CountLines,
    Sort,
    Cut {
        delimiter: char,
        ranges: Vec<(usize, usize)>,
    },
    Delete(Vec<char>),
    Awk(Awk),
    Sed(Vec<sed::Rule>),
}

struct Awk {
    pattern: Option<Pattern>,
    separator: Option<char>,
    /// The numbers of the fields; `None` for `$NF`.
    fields: Vec<Option<usize>>,
}

impl<'a> Filter<'a> {
    pub fn parse(words: &[&'a str]) -> Result<Filter<'a>, Problem> {
        let program = words.first().copied().unwrap_or_default();
        let mut words = words.to_vec();
        let (flags, valued) = match program {
            "cat" => ("", ""),
            "grep" => ("vicnhqEF", "e"),
            "head" | "tail" => ("", "n"),
            "wc" => ("l", ""),
            "sort" => ("rnu", ""),
            "cut" => ("", "df"),
            "tr" => ("d", ""),
            "awk" => ("", "F"),
            "sed" => ("iEr", "e"),
            _ => return Err(Problem::unsupported(program)),
        };
        let refusal = Problem::Unsupported(words.join(" "));

        // `head -3` is short for `head -n 3`.
        let count = words.get(1).and_then(|word| word.strip_prefix('-'));
        if let Some(count) = count.filter(|count| valued == "n" && count.parse::<u32>().is_ok()) {
            words.splice(1..2, ["-n", count]);
        }
        // In `sed -ie`, the `e` is the suffix of a backup.
        let has_suffix = |word: &&&str| {
            word.starts_with('-')
                && word.trim_start_matches(['-', 'E', 'r']).starts_with('i')
                && !word.ends_with('i')
                && **word != "--in-place"
        };
        if let Some(word) = words.iter().find(has_suffix).filter(|_| program == "sed") {
            return Err(Problem::Unsupported(format!("sed {word}")));
        }

        let mut options = Options::parse(&words, flags, valued)?;
        let kind = match program {
            "cat" => Some(Kind::Cat),
            "grep" => grep(&mut options),
            "head" | "tail" => part(program, options.value('n').unwrap_or("10")),
            "wc" => (options.has("l") && options.operands.len() < 2).then_some(Kind::CountLines),
            "sort" => (!options.has("n") || !options.has("u")).then_some(Kind::Sort),
            "cut" => cut(&options),
            "tr" => delete(&mut options),
            "awk" => awk(&mut options),
            _ => {
                let rules = sed::parse(&options.take_scripts(), options.has("Er"))?;
                (!rules.is_empty()).then_some(Kind::Sed(rules))
            }
        };
        Ok(Filter { kind: kind.ok_or(refusal)?, options })
    }

    /// Whether a grep finds no line in `text`, which is its way to fail.
    pub fn finds_nothing(&self, text: &str) -> bool {
        matches!(self.kind, Kind::Grep(_)) && !lines(text).any(|line| self.selects(line))
    }

    fn selects(&self, line: &str) -> bool {
        let Kind::Grep(patterns) = &self.kind else { return true };
        patterns.iter().any(|pattern| pattern.is_in(line)) != self.options.has("v")
    }

    /// Filters `text`. grep puts `label` before each line.
    pub fn apply(&self, text: &str, label: &str) -> Result<String, Problem> {
        let whole_lines = text.split_inclusive('\n');
        let output: String = match &self.kind {
            Kind::Cat => text.to_owned(),
            Kind::Grep(_) => self.grep(text, label)?,
            Kind::Head(count) => whole_lines.take(*count).collect(),
            Kind::Tail(count) => {
                whole_lines.skip(lines(text).count().saturating_sub(*count)).collect()
            }
            Kind::From(first) => whole_lines.skip(first.saturating_sub(1)).collect(),
            Kind::CountLines => format!("{}\n", text.matches('\n').count()),
            Kind::Sort => self.sort(text)?,
            Kind::Cut { delimiter, ranges } => {
                lines(text).map(|line| cut_line(line, *delimiter, ranges) + "\n").collect()
            }
            Kind::Delete(set) => text.chars().filter(|own| !set.contains(own)).collect(),
            Kind::Awk(awk) => awk.apply(text)?,
            Kind::Sed(rules) => sed::apply(rules, text)?,
        };
        Ok(output)
    }

    fn grep(&self, text: &str, label: &str) -> Result<String, Problem> {
        let found = lines(text).zip(1_usize..).filter(|(line, _)| self.selects(line));
        if self.options.has("q") {
            return Ok(String::new());
        } else if self.options.has("c") {
            return Ok(format!("{label}{}\n", found.count()));
        }

        let mut output = String::new();
        for (line, number) in found {
            let number = if self.options.has("n") { format!("{number}:") } else { String::new() };
            output.extend([label, &number, line, "\n"]);
            if output.len() > OUTPUT_BYTES_MAX {
                return Err(Problem::TooLarge);
            }
        }
        Ok(output)
    }

    fn sort(&self, text: &str) -> Result<String, Problem> {
        let is_numeric = self.options.has("n");
        let mut keyed = Vec::new();
        for line in lines(text) {
            let key = if is_numeric { leading_number(line) } else { Some(0) };
            keyed.push((key.ok_or_else(|| Problem::unsupported("sort -n of fractions"))?, line));
        }

        keyed.sort_unstable();
        if self.options.has("u") {
            keyed.dedup();
        }
        if self.options.has("r") {
            keyed.reverse();
        }
        Ok(keyed.iter().flat_map(|(_, line)| [line, "\n"]).collect())
    }
}

/// Unlike [`str::lines`], this keeps the `\r` of INFO's lines, as the real tools do.
fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_terminator('\n')
}

/// The integer at the start of a line, or 0; `None` for a fraction or too many digits.
fn leading_number(line: &str) -> Option<i64> {
    let text = line.trim_start_matches([' ', '\t']);
    let rest = text.strip_prefix('-').unwrap_or(text);
    let rest = rest.trim_start_matches(|c: char| c.is_ascii_digit());
    if rest.strip_prefix('.').is_some_and(|own| own.starts_with(|c: char| c.is_ascii_digit())) {
        return None;
    }
    match &text[..text.len() - rest.len()] {
        "" | "-" => Some(0),
        number => number.parse().ok(),
    }
}

fn only_character(text: &str) -> Option<char> {
    text.chars().next().filter(|_| text.len() == 1)
}

fn grep(options: &mut Options) -> Option<Kind> {
    let (is_fixed, is_extended) = (options.has("F"), options.has("E"));
    let mut patterns = Vec::new();
    for script in options.take_scripts() {
        // A newline separates patterns, and in a set or after a backslash a bar may be text.
        let bar = if is_extended { "|" } else { "\\|" };
        let is_plain = !script.replace(bar, "").contains(['[', '\\']);
        let splits = !is_fixed && is_plain;
        let script = if splits { script.replace(bar, "\n") } else { script.to_owned() };
        for text in script.split('\n').take(ITEMS_MAX + 1) {
            let mut pattern =
                if is_fixed { Pattern::fixed(text) } else { Pattern::regex(text, is_extended) }?;
            pattern.ignores_case = options.has("i");
            patterns.push(pattern);
        }
    }
    (1..=ITEMS_MAX).contains(&patterns.len()).then_some(Kind::Grep(patterns))
}

fn part(program: &str, count: &str) -> Option<Kind> {
    let number = count.parse().ok()?;
    Some(match program {
        "head" => Kind::Head(number),
        _ if count.starts_with('+') => Kind::From(number),
        _ => Kind::Tail(number),
    })
}

fn cut(options: &Options) -> Option<Kind> {
    let delimiter = only_character(options.value('d').unwrap_or("\t"))?;
    let mut ranges = Vec::new();
    for range in options.value('f')?.split(',') {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        let from = if first.is_empty() && !last.is_empty() { 1 } else { first.parse().ok()? };
        let to = if last.is_empty() { usize::MAX } else { last.parse().ok()? };
        ranges.push((1..=to).contains(&from).then_some((from, to))?);
    }
    (ranges.len() <= ITEMS_MAX && delimiter != '\n').then_some(Kind::Cut { delimiter, ranges })
}

fn cut_line(line: &str, delimiter: char, ranges: &[(usize, usize)]) -> String {
    if !line.contains(delimiter) {
        return line.to_owned();
    }
    let is_wanted = |number| ranges.iter().any(|&(from, to)| (from..=to).contains(&number));
    let fields = line.split(delimiter).zip(1..).filter(|&(_, number)| is_wanted(number));
    Vec::from_iter(fields.map(|(field, _)| field)).join(&delimiter.to_string())
}

fn delete(options: &mut Options) -> Option<Kind> {
    let text =
        options.operands.pop().filter(|_| options.has("d") && options.operands.is_empty())?;
    let text = if text == "[:space:]" { " \t\n\r\u{b}\u{c}" } else { text };
    if !text.is_ascii() || text.contains('[') {
        return None;
    }

    let mut set = Vec::new();
    let mut rest = text.chars();
    while let Some(character) = rest.next() {
        let low = match character {
            '\\' => ['\n', '\r', '\t', '\\']["nrt\\".find(rest.next()?)?],
            _ => character,
        };
        let is_range = rest.as_str().len() > 1 && rest.as_str().starts_with('-');
        let high =
            if is_range { rest.nth(1).filter(|&own| own >= low && own != '\\')? } else { low };
        for own in low..=high {
            set.extend((!set.contains(&own)).then_some(own));
        }
    }
    Some(Kind::Delete(set))
}

/// Reads `/PATTERN/ {print $1, $2}`, of which either half may be missing.
fn awk(options: &mut Options) -> Option<Kind> {
    let mut program = options.take_scripts().pop()?.trim();
    let separator = match options.value('F') {
        None | Some(" ") => None,
        Some(text) => Some(only_character(text).filter(|own| !"\\t".contains(*own))?),
    };
    let mut pattern = None;
    if let Some(rest) = program.strip_prefix('/') {
        let (text, rest) = rest.split_once('/').filter(|(text, _)| !text.contains("\\s"))?;
        pattern = Some(Pattern::regex(text, true)?);
        program = if rest.is_empty() { "{print}" } else { rest.trim_start() };
    }

    let action = program.strip_prefix('{')?.strip_suffix('}')?.trim().trim_end_matches(';');
    let list = Some(action.strip_prefix("print")?.trim()).filter(|list| !list.is_empty());
    let mut fields = Vec::new();
    for field in list.unwrap_or("$0").split(',') {
        let name = field.trim().strip_prefix('$')?;
        fields.push(if name == "NF" { None } else { Some(name.parse().ok()?) });
    }
    let has_assignment = options.operands.iter().any(|operand| operand.contains('='));
    (fields.len() <= ITEMS_MAX && !has_assignment).then_some(Kind::Awk(Awk {
        pattern,
        separator,
        fields,
    }))
}

impl Awk {
    fn apply(&self, text: &str) -> Result<String, Problem> {
        let mut output = String::new();
        for line in lines(text) {
            if self.pattern.as_ref().is_some_and(|pattern| !pattern.is_in(line)) {
                continue;
            }

            let mut all = vec![line];
            match self.separator {
                Some(separator) => all.extend(line.split(separator)),
                None => all.extend(line.split([' ', '\t']).filter(|field| !field.is_empty())),
            }
            let field = |number: &Option<usize>| {
                all.get(number.unwrap_or(all.len() - 1)).copied().unwrap_or_default()
            };
            output += &Vec::from_iter(self.fields.iter().map(field)).join(" ");
            output.push('\n');
            if output.len() > OUTPUT_BYTES_MAX {
                return Err(Problem::TooLarge);
            }
        }
        Ok(output)
    }
}
