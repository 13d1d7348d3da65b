//! `echo`, `printf` and `seq`.

use std::str::Chars;

use crate::Problem;
use crate::arithmetic::number;
use crate::braces::range;
use crate::filters::OUTPUT_BYTES_MAX;
use crate::options::Options;

const WIDTH_MAX: usize = 1_000;

pub(super) fn echo(mut words: &[&str]) -> Result<String, Problem> {
    let mut has_newline = true;
    let mut has_escapes = false;
    while let [first, rest @ ..] = words
        && let Some(letters) = first.strip_prefix('-')
        && !letters.is_empty()
        && letters.chars().all(|letter| "neE".contains(letter))
    {
        has_newline &= !letters.contains('n');
        has_escapes =
            letters.rfind(['e', 'E']).map_or(has_escapes, |at| letters[at..].starts_with('e'));
        words = rest;
    }

    let text = words.join(" ");
    let mut output = String::new();
    let mut rest = text.chars();
    while let Some(character) = rest.next() {
        match character {
            '\\' if has_escapes && rest.as_str().starts_with('c') => return Ok(output),
            '\\' if has_escapes => output.push(escape(&mut rest, "echo -e")?),
            _ => output.push(character),
        }
    }
    output.extend(has_newline.then_some('\n'));
    Ok(output)
}

/// Reads an escape after its backslash. An unknown one is left in place, and the backslash stays.
fn escape(rest: &mut Chars, program: &str) -> Result<char, Problem> {
    let text = rest.as_str();
    let is_printf = program == "printf";
    let Some(letter) = rest.next() else { return Ok('\\') };
    let refusal = || Problem::Unsupported(format!("{program} \\{letter}"));
    if let Some(at) = "abeEfnrtv\\".find(letter) {
        return Ok(char::from(b"\x07\x08\x1b\x1b\x0c\n\r\t\x0b\\"[at]));
    }

    let (digits, radix, most) = match letter {
        '"' | '\'' | '?' if is_printf => return Ok(letter),
        '0'..='7' if is_printf => (text, 8, 3),
        '0' => (&text[1..], 8, 3),
        'x' => (&text[1..], 16, 2),
        'u' | 'U' => return Err(refusal()),
        _ => {
            *rest = text.chars();
            return Ok('\\');
        }
    };

    // Files and arguments are text, so NUL and bytes beyond ASCII have no place.
    let length = digits.chars().take(most).take_while(|own| own.is_digit(radix)).count();
    *rest = digits[length..].chars();
    let code = u8::from_str_radix(&digits[..length], radix).ok();
    code.filter(|code| (1..=127).contains(code)).map(char::from).ok_or_else(refusal)
}

pub(super) fn printf(words: &[&str]) -> Result<String, Problem> {
    let (format, mut values) = match words {
        ["--", format, values @ ..] => (format, values),
        [option, ..] if option.starts_with('-') => {
            return Err(Problem::Unsupported(format!("printf {option}")));
        }
        [format, values @ ..] => (format, values),
        [] => return Err(Problem::unsupported("printf without a format")),
    };

    // The format is used again while it takes values.
    let mut output = String::new();
    let mut read_bytes = 0;
    loop {
        let count = values.len();
        let mut rest = format.chars();
        while let Some(character) = rest.next() {
            match character {
                '\\' => output.push(escape(&mut rest, "printf")?),
                '%' if rest.as_str().starts_with('%') => output.extend(rest.next()),
                '%' => {
                    let value = values.split_off_first().copied().unwrap_or_default();
                    output += &conversion(&mut rest, value)?;
                }
                _ => output.push(character),
            }
            if output.len() + read_bytes > OUTPUT_BYTES_MAX {
                return Err(Problem::TooLarge);
            }
        }
        read_bytes += format.len();
        if values.is_empty() || values.len() == count {
            return Ok(output);
        }
    }
}

/// Reads `s` or `d` after a `%`, with an optional `-` or `0` and a width.
fn conversion(rest: &mut Chars, value: &str) -> Result<String, Problem> {
    let text = rest.as_str();
    let after = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '-' || c == '.');
    let layout = &text[..text.len() - after.len()];
    *rest = after.chars();
    let letter = rest.next().unwrap_or(' ');
    let refusal = || Problem::unsupported(format!("printf %{layout}{letter}").trim_end());

    let digits = layout.strip_prefix('-').unwrap_or(layout);
    let width = if digits.is_empty() { Some(0) } else { digits.parse().ok() };
    let width = width.filter(|width| *width <= WIDTH_MAX).ok_or_else(refusal)?;
    let text = match letter {
        's' => value.to_owned(),
        'd' | 'i' => {
            let number = if value.is_empty() { Some(0) } else { number(value) };
            let number =
                number.ok_or_else(|| Problem::Unsupported(format!("printf %d {value}")))?;
            if layout.starts_with('0') { format!("{number:0width$}") } else { number.to_string() }
        }
        _ => return Err(refusal()),
    };

    let padding = " ".repeat(width.saturating_sub(text.len()));
    Ok(if layout.starts_with('-') { text + &padding } else { padding + &text })
}

pub(super) fn seq(words: &[&str]) -> Result<String, Problem> {
    // A negative number is no option, and the options come first.
    let is_number = |word: &&&str| word.parse::<i128>().is_ok();
    let count = words[1..].iter().rev().take_while(is_number).count();
    let (head, operands) = words.split_at(words.len() - count);
    let options = Options::parse(head, "w", "s")?;
    let numbers = Vec::from_iter(operands.iter().filter_map(|word| word.parse().ok()));
    let separator = options.value('s').unwrap_or("\n");

    let numbers = match numbers[..] {
        _ if !options.operands.is_empty() => None,
        [last] => Some(range(1, 1, last)?),
        [first, last] => Some(range(first, 1, last)?),
        [first, step, last] if step != 0 => Some(range(first, step, last)?),
        _ => None,
    };
    let numbers = numbers.ok_or_else(|| Problem::Unsupported(words.join(" ")))?;
    let ends = operands.first().into_iter().chain(operands.last());
    let width = ends.map(|word| word.len()).max().filter(|_| options.has("w")).unwrap_or(0);
    if width > WIDTH_MAX || numbers.len().saturating_mul(separator.len() + width) > OUTPUT_BYTES_MAX
    {
        return Err(Problem::TooLarge);
    }

    let texts = Vec::from_iter(numbers.iter().map(|number| format!("{number:0width$}")));
    Ok(texts.join(separator) + if texts.is_empty() { "" } else { "\n" })
}
