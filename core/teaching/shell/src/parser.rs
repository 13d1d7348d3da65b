//! The grammar: lists, pipelines, `for` loops and subshells. Other blocks are refused by name.

use std::iter::Peekable;
use std::vec::IntoIter;

use crate::shell::DEPTH_MAX;
use crate::syntax::{End, Word, is_name};
use crate::tokens::{Redirect, Token, tokens};
use crate::{Problem, is_listed};

/// Pipelines that `&&` joins.
pub(crate) struct Chain {
    pub links: Vec<Link>,
    pub is_background: bool,
}

pub(crate) struct Link {
    pub stages: Vec<Stage>,
    /// Whether this is the `true` of `|| true`.
    pub is_fallback: bool,
}

/// One command of a pipeline.
pub(crate) struct Stage {
    pub body: Body,
    pub redirects: Vec<Redirect>,
}

pub(crate) enum Body {
    Simple(Vec<Word>),
    /// `for NAME in WORDS`
    Each {
        name: String,
        words: Vec<Word>,
        chains: Vec<Chain>,
    },
    /// `for ((START; TEST; STEP))`
    Count {
        start: String,
        test: String,
        step: String,
        chains: Vec<Chain>,
    },
    Subshell(Vec<Chain>),
}

impl Stage {
    /// The first word of a simple command, as it was typed.
    pub fn name(&self) -> &str {
        match &self.body {
            Body::Simple(words) => words.first().map_or("", |word| &word.source),
            _ => "",
        }
    }
}

pub(crate) fn parse(text: &str, line: usize) -> Result<Vec<Chain>, Problem> {
    let mut parser = Parser { tokens: tokens(text, line)?.into_iter().peekable(), depth: 0 };
    let chains = parser.list()?;
    if parser.tokens.peek().is_some() { Err(Problem::Syntax) } else { Ok(chains) }
}

struct Parser {
    tokens: Peekable<IntoIter<Token>>,
    depth: usize,
}

impl Parser {
    fn keyword(&mut self) -> &str {
        match self.tokens.peek() {
            Some(Token::Word(word)) => &word.source,
            Some(Token::Close) => ")",
            _ => "",
        }
    }

    fn eat(&mut self, end: End) -> bool {
        self.tokens.next_if(|token| matches!(token, Token::End(own) if *own == end)).is_some()
    }

    fn skip_lines(&mut self) {
        while self.eat(End::Line) {}
    }

    fn expect(&mut self, keyword: &str) -> Result<(), Problem> {
        self.skip_lines();
        let is_there = self.keyword() == keyword;
        match self.tokens.next() {
            None => Err(Problem::Unfinished),
            Some(_) if is_there => Ok(()),
            Some(Token::Bad(problem)) => Err(problem),
            Some(_) => Err(Problem::Syntax),
        }
    }

    fn word(&mut self) -> Option<Word> {
        match self.tokens.next_if(|token| matches!(token, Token::Word(_))) {
            Some(Token::Word(word)) => Some(word),
            _ => None,
        }
    }

    fn redirect(&mut self) -> Option<Redirect> {
        match self.tokens.next_if(|token| matches!(token, Token::Redirect(_))) {
            Some(Token::Redirect(redirect)) => Some(redirect),
            _ => None,
        }
    }

    /// Reads up to `done`, `)` or the end.
    fn list(&mut self) -> Result<Vec<Chain>, Problem> {
        let mut chains = Vec::new();
        loop {
            self.skip_lines();
            if self.tokens.peek().is_none() || matches!(self.keyword(), "done" | ")") {
                return Ok(chains);
            }

            let links = self.links()?;
            let is_background = self.eat(End::Background);
            let has_end = is_background || self.eat(End::Semicolon) || self.eat(End::Line);
            if !has_end && !matches!(self.keyword(), "done" | ")") {
                return Err(Problem::Syntax);
            }
            chains.push(Chain { links, is_background });
        }
    }

    fn block(&mut self, end: &str) -> Result<Vec<Chain>, Problem> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(Problem::TooLarge);
        }
        let chains = self.list()?;
        self.expect(end)?;
        self.depth -= 1;
        if chains.is_empty() { Err(Problem::Syntax) } else { Ok(chains) }
    }

    fn links(&mut self) -> Result<Vec<Link>, Problem> {
        let mut links = Vec::new();
        let mut is_fallback = false;
        loop {
            let mut stages = vec![self.stage()?];
            while self.eat(End::Pipe) {
                stages.push(self.stage()?);
            }
            // Anything else after `||` would depend on the exit status of a program.
            if is_fallback && !matches!(&stages[..], [only] if is_listed(only.name(), "true :")) {
                return Err(Problem::unsupported("||"));
            }
            links.push(Link { stages, is_fallback });

            is_fallback = self.eat(End::Or);
            if !is_fallback && !self.eat(End::And) {
                return Ok(links);
            }
        }
    }

    fn stage(&mut self) -> Result<Stage, Problem> {
        self.skip_lines();
        if self.keyword() == "time" {
            self.tokens.next();
        }
        match self.keyword() {
            "{" => return Err(Problem::unsupported("{ ...; }")),
            word if is_listed(word, "if while until case select function coproc [[ !") => {
                return Err(Problem::unsupported(word));
            }
            word if is_listed(word, "then elif else fi do done esac in }") => {
                return Err(Problem::Syntax);
            }
            _ => {}
        }

        let mut redirects = Vec::new();
        let body = if self.keyword() == "for" {
            self.tokens.next();
            self.for_loop()?
        } else if self.tokens.next_if(|token| matches!(token, Token::Open)).is_some() {
            Body::Subshell(self.block(")")?)
        } else {
            self.simple(&mut redirects)?
        };
        redirects.extend(std::iter::from_fn(|| self.redirect()));
        Ok(Stage { body, redirects })
    }

    fn simple(&mut self, redirects: &mut Vec<Redirect>) -> Result<Body, Problem> {
        let mut words = Vec::new();
        loop {
            redirects.extend(std::iter::from_fn(|| self.redirect()));
            let Some(word) = self.word() else { break };
            words.push(word);
        }

        let is_empty = words.is_empty() && redirects.is_empty();
        let is_array = words.last().is_some_and(|word| word.source.ends_with('='));
        match self.tokens.peek() {
            Some(Token::Bad(problem)) => Err(problem.clone()),
            Some(Token::Open) if is_array => Err(Problem::unsupported("array")),
            Some(Token::Open) => {
                let has_close = matches!(self.tokens.nth(1), Some(Token::Close));
                let is_function = has_close && words.len() == 1;
                Err(if is_function { Problem::unsupported("function") } else { Problem::Syntax })
            }
            Some(Token::Arithmetic(_)) if is_empty => Err(Problem::unsupported("((...))")),
            None if is_empty => Err(Problem::Unfinished),
            _ if is_empty => Err(Problem::Syntax),
            _ => Ok(Body::Simple(words)),
        }
    }

    fn for_loop(&mut self) -> Result<Body, Problem> {
        match self.tokens.next() {
            Some(Token::Arithmetic(head)) => {
                let [start, test, step] = Vec::from_iter(head.split(';'))[..] else {
                    return Err(Problem::Syntax);
                };
                let chains = self.loop_body()?;
                Ok(Body::Count {
                    start: start.into(),
                    test: test.into(),
                    step: step.into(),
                    chains,
                })
            }
            Some(Token::Word(name)) if is_name(&name.source) => {
                self.skip_lines();
                if self.keyword() == "do" || self.eat(End::Semicolon) {
                    return Err(Problem::unsupported("for without in"));
                }
                self.expect("in")?;
                let words = Vec::from_iter(std::iter::from_fn(|| self.word()));
                Ok(Body::Each { name: name.source, words, chains: self.loop_body()? })
            }
            _ => Err(Problem::Syntax),
        }
    }

    fn loop_body(&mut self) -> Result<Vec<Chain>, Problem> {
        self.eat(End::Semicolon);
        self.skip_lines();
        if self.keyword() == "{" {
            return Err(Problem::unsupported("{ ...; }"));
        }
        self.expect("do")?;
        self.block("done")
    }
}
