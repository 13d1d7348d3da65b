//! Splits a statement into words, operators and redirects, and attaches its here-documents.

use crate::syntax::{
    End, Lexer, PieceKind, SCRIPT_BYTES_MAX, Word, closing, parenthesized, unit_length,
};
use crate::{Problem, is_listed};

pub(crate) enum Token {
    Word(Word),
    Redirect(Redirect),
    End(End),
    Open,
    Close,
    /// The inside of `((...))`.
    Arithmetic(String),
    /// Text that cannot be read. The end of its statement can still be found.
    Bad(Problem),
}

pub(crate) struct Redirect {
    pub kind: RedirectKind,
    pub word: Word,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum RedirectKind {
    /// `>` or `>>`
    Write { stream: Stream, appends: bool },
    /// `>&`
    Duplicate(Stream),
    /// `<`
    Read,
    /// `<<<`
    HereString,
    /// `<<` or `<<-`. `is_loose` if its end mark has blanks, which bash would not accept.
    Document { strips_tabs: bool, is_loose: bool },
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Stream {
    Output,
    Errors,
    Both,
}

/// The tokens of `text`. The last one is the end of a line.
pub(crate) fn tokens(text: &str, line: usize) -> Result<Vec<Token>, Problem> {
    if text.len() > SCRIPT_BYTES_MAX {
        return Err(Problem::TooLarge);
    }
    let mut lexer = Lexer { rest: text, span: line };
    let mut tokens = Vec::new();
    let mut line_start = 0;
    loop {
        lexer.skip_blanks();
        if lexer.rest.starts_with('#') {
            lexer.take(lexer.rest.find('\n').unwrap_or(lexer.rest.len()));
        }
        let is_last = lexer.rest.is_empty();
        match next_token(&mut lexer) {
            Err(Problem::Unfinished) => return Err(Problem::Unfinished),
            token => tokens.push(token.unwrap_or_else(Token::Bad)),
        }

        // The text of a here-document begins after the line that announces it.
        if matches!(tokens.last(), Some(Token::End(End::Line))) {
            for token in &mut tokens[line_start..] {
                if let Token::Redirect(redirect) = token {
                    read_document(&mut lexer, redirect)?;
                }
            }
            line_start = tokens.len();
        }
        if is_last {
            return Ok(tokens);
        }
    }
}

fn next_token(lexer: &mut Lexer<usize>) -> Result<Token, Problem> {
    for operator in ["<(", ">(", "|&", ">|", "<>", "<&"] {
        if lexer.eat(&[operator]) {
            return Err(Problem::unsupported(operator));
        }
    }
    if let Some(end) = lexer.end() {
        return Ok(Token::End(end));
    }

    if lexer.rest.starts_with("((") {
        let end = closing(lexer.rest, b'(', b')').ok_or(Problem::Unfinished)?;
        let inside = parenthesized(&lexer.take(end + 1)[1..end]);
        return Ok(Token::Arithmetic(inside.ok_or(Problem::unsupported("((...))"))?.to_owned()));
    } else if lexer.eat(&["("]) {
        return Ok(Token::Open);
    } else if lexer.eat(&[")"]) {
        return Ok(Token::Close);
    }

    let kind = redirect_kind(lexer)?;
    let word = lexer.word().map_err(|(problem, _)| problem)?;
    Ok(match kind {
        Some(kind) => Token::Redirect(Redirect { kind, word }),
        None => Token::Word(word),
    })
}

fn redirect_kind(lexer: &mut Lexer<usize>) -> Result<Option<RedirectKind>, Problem> {
    let after_digits = lexer.rest.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = lexer.rest.len() - after_digits.len();
    let has_operator = after_digits.starts_with(['<', '>']) && unit_length(after_digits) == 1;

    let stream = if lexer.eat(&["&>"]) {
        Stream::Both
    } else if !has_operator {
        return Ok(None);
    } else if lexer.eat(&["1>", ">"]) {
        Stream::Output
    } else if lexer.eat(&["2>"]) {
        Stream::Errors
    } else if digits > 0 {
        return Err(Problem::unsupported(lexer.take(digits + 1)));
    } else if lexer.eat(&["<<<"]) {
        return Ok(Some(RedirectKind::HereString));
    } else if lexer.eat(&["<<"]) {
        let strips_tabs = lexer.eat(&["-"]);
        return Ok(Some(RedirectKind::Document { strips_tabs, is_loose: false }));
    } else {
        lexer.take(1);
        return Ok(Some(RedirectKind::Read));
    };

    Ok(Some(match lexer.eat(&["&"]) {
        true => RedirectKind::Duplicate(stream),
        false => RedirectKind::Write { stream, appends: lexer.eat(&[">"]) },
    }))
}

/// Replaces the end mark of a here-document with its text.
fn read_document(lexer: &mut Lexer<usize>, redirect: &mut Redirect) -> Result<(), Problem> {
    let RedirectKind::Document { strips_tabs, is_loose } = &mut redirect.kind else {
        return Ok(());
    };
    let mark = redirect.word.start();
    let mut body = String::new();
    loop {
        let line = lexer.rest.split_inclusive('\n').next().ok_or(Problem::Unfinished)?;
        lexer.take(line.len());
        let line = if *strips_tabs { line.trim_start_matches('\t') } else { line };
        if line.trim() == mark {
            *is_loose = line.trim_end_matches('\n') != mark;
            break;
        }
        body += line;
    }

    if redirect.word.source.contains(['\'', '"', '\\']) {
        redirect.word = Word::empty(0);
        redirect.word.push(&body, true);
    } else {
        redirect.word = as_quoted(&body);
    }
    Ok(())
}

/// Reads text in which only `$`, backticks and backslashes are special.
pub(crate) fn as_quoted(text: &str) -> Word {
    let mut lexer = Lexer { rest: text, span: 0 };
    let mut word = Word::empty(0);
    while !lexer.rest.is_empty() {
        if lexer.eat(&["\\\""]) {
            word.push("\\\"", true);
        } else if lexer.part(&mut word, true).is_err() {
            // The statement is complete, so this must not count as unfinished.
            word.add_piece(PieceKind::Unsupported, "an unclosed $(, ${ or backtick", true);
            break;
        }
    }
    word
}

/// The number of loops, conditions, functions and subshells that are open after `tokens`.
pub(crate) fn open_blocks(tokens: &[Token]) -> usize {
    let mut blocks: Vec<&str> = Vec::new();
    let mut is_command_start = true;
    let mut awaits_body = false;
    let mut previous = "";
    for token in tokens {
        let text = match token {
            Token::Word(word) => word.source.as_str(),
            Token::Open => "(",
            Token::Close => ")",
            _ => "",
        };
        match text {
            "(" => blocks.push(text),
            // The patterns of `case` have a `)` without a `(`.
            ")" => _ = blocks.pop_if(|last| *last == "("),
            _ if !is_command_start => {}
            "for" | "while" | "until" | "if" | "case" | "select" | "{" => blocks.push(text),
            "done" | "fi" | "esac" | "}" => _ = blocks.pop(),
            _ => {}
        }

        if !matches!(token, Token::End(End::Line)) {
            awaits_body = (previous, text) == ("(", ")");
        }
        is_command_start = !matches!(token, Token::Word(_))
            || previous == "function"
            || is_command_start && is_listed(text, "do then else elif if while until { !");
        previous = text;
    }
    blocks.len() + usize::from(awaits_body)
}
