//! A tokenizer for Rust source that compiles. It tells only words, strings and punctuation apart.

#[derive(Debug)]
pub(super) enum Token<'a> {
    /// An identifier, a keyword or a number.
    Word(&'a str),
    /// The value of a string literal.
    Text(String),
    Punct(char),
}

/// Returns each token with its line, from 1. Comments and character literals are dropped.
pub(super) fn tokenize(mut source: &str) -> Vec<(Token<'_>, usize)> {
    let (mut tokens, mut line) = (Vec::new(), 1);
    while let Some(first) = source.chars().next() {
        let (token, rest) = split_token(first, source);
        tokens.extend(token.map(|token| (token, line)));
        line += source[..source.len() - rest.len()].bytes().filter(|&byte| byte == b'\n').count();
        source = rest;
    }
    tokens
}

fn split_token(first: char, source: &str) -> (Option<Token<'_>>, &str) {
    let rest = &source[first.len_utf8()..];
    let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    match first {
        '/' if rest.starts_with('/') => (None, after(rest, "\n")),
        '/' if rest.starts_with('*') => (None, after(rest, "*/")),
        '"' => {
            let (text, rest) = split_string(rest);
            (Some(Token::Text(text)), rest)
        }
        '\'' if rest.starts_with('\\') => (None, after(&rest[2..], "'")),
        '\'' if rest.chars().nth(1) == Some('\'') => (None, after(rest, "'")),
        _ if first.is_whitespace() => (None, rest),
        _ if is_word(first) => {
            let rest = source.trim_start_matches(is_word);
            let word = &source[..source.len() - rest.len()];
            match split_raw_string(rest).filter(|_| matches!(word, "r" | "br" | "cr")) {
                Some((text, rest)) => (Some(Token::Text(text.to_owned())), rest),
                None => (Some(Token::Word(word)), rest),
            }
        }
        _ => (Some(Token::Punct(first)), rest),
    }
}

fn after<'a>(source: &'a str, end: &str) -> &'a str {
    source.split_once(end).map_or("", |(_, rest)| rest)
}

/// Splits off a raw string, from after its `r`.
fn split_raw_string(source: &str) -> Option<(&str, &str)> {
    let quoted = source.trim_start_matches('#');
    let body = quoted.strip_prefix('"')?;
    body.split_once(&format!("\"{}", &source[..source.len() - quoted.len()]))
}

/// Splits off a string, from after its opening quote, and resolves its escapes.
fn split_string(source: &str) -> (String, &str) {
    let (mut text, mut letters) = (String::new(), source.chars());
    let of_hex = |digits: &str| {
        let code = u32::from_str_radix(digits, 16).ok();
        code.and_then(char::from_u32).expect("the source compiles, so the escape is valid")
    };
    loop {
        let letter = match letters.next().expect("a string ends") {
            '"' => return (text, letters.as_str()),
            '\\' => match letters.next().expect("an escape has a second character") {
                '\n' => {
                    letters = letters.as_str().trim_start().chars();
                    continue;
                }
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                '0' => '\0',
                'x' => of_hex(&letters.by_ref().take(2).collect::<String>()),
                'u' => {
                    let digits = letters.by_ref().skip(1).take_while(|&digit| digit != '}');
                    of_hex(&digits.collect::<String>())
                }
                escaped => escaped,
            },
            letter => letter,
        };
        text.push(letter);
    }
}
