//! A limit on the length of expression chains such as `a..b..c`, `f()()()` and `x.y.z`.
//!
//! The interpreter parses source into a tree, and a chain makes a branch as deep as the chain is
//! long. A very deep one would overflow the stack and abort the process. So the source is scanned
//! first, and rejected if it has such a chain.
//!
//! How we differ: Redis has no limit for left-associative chains. Ours is far below what a
//! browser's stack can hold.

use rilua::compiler::lexer::Lexer;
use rilua::compiler::token::Token;
use rilua::{LuaResult, runtime_error};

const CHAIN_MAX: u32 = 300;

/// The scanner state that tracks chain lengths.
#[derive(Default)]
struct ChainScanner {
    /// The length of the current chain. `around` holds those of the enclosing chains.
    chain_len: u32,
    enclosing: Vec<u32>,
    /// Whether a value has just ended, so that a name starts a new statement.
    is_after_value: bool,
    /// Whether the next `do` belongs to a loop.
    awaits_do: bool,
}

/// Rejects source with a chain that is too long. Other syntax errors are left to the compiler.
pub(super) fn check(text: &[u8], chunk: &str) -> LuaResult<()> {
    let (mut lexer, mut scanner) = (Lexer::new(text, chunk), ChainScanner::default());
    while let Ok((token, span)) = lexer.next() {
        if token == Token::Eos {
            break;
        }
        scanner.feed(&token);
        if scanner.chain_len > CHAIN_MAX {
            let (name, line) = (&chunk[1..], span.line);
            return Err(runtime_error(format!("{name}:{line}: chunk has too many syntax levels")));
        }
    }
    Ok(())
}

impl ChainScanner {
    fn feed(&mut self, token: &Token) {
        let was_after_value = std::mem::replace(&mut self.is_after_value, false);
        match token {
            Token::Name(_) => {
                if was_after_value {
                    self.chain_len = 0;
                }
                self.is_after_value = true;
            }
            Token::Number(_) | Token::True | Token::False | Token::Nil | Token::Dots => {
                self.is_after_value = true;
            }
            Token::Str(_) => {
                self.chain_len += u32::from(was_after_value);
                self.is_after_value = true;
            }
            Token::Char(b'(' | b'[' | b'{') => {
                self.chain_len += u32::from(was_after_value);
                self.open();
            }
            Token::Char(b')' | b']' | b'}') => self.close(),
            Token::Char(b',' | b';' | b'=') | Token::Local | Token::Return | Token::Then => {
                self.chain_len = 0;
            }
            Token::Function | Token::If | Token::Repeat => self.open(),
            Token::While | Token::For => {
                self.open();
                self.awaits_do = true;
            }
            Token::Do if std::mem::take(&mut self.awaits_do) => self.chain_len = 0,
            Token::Do => self.open(),
            Token::End | Token::Until => self.close(),
            Token::Else | Token::In | Token::Break => {}
            // Operators and the separators between names.
            _ => self.chain_len += 1,
        }
    }

    fn open(&mut self) {
        self.enclosing.push(self.chain_len);
        self.chain_len = 0;
    }

    fn close(&mut self) {
        self.chain_len = self.enclosing.pop().unwrap_or(0);
        self.is_after_value = true;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chain_is_no_matter_of_how_long_a_text_is() {
        let check = |text: String| check(text.as_bytes(), "@x").is_ok();
        for line in
            ["a.b('c', 1 .. 2) ", "x = x + 1\n", "t[1] = {1, 2, -3}; ", "if a then b() end "]
        {
            assert!(check(line.repeat(5_000)), "{line}");
        }
        for link in [" + 1", ".b", "()", "[1]", "'x'", "{}", " .. function() local x end"] {
            assert!(check(format!("return a{}", link.repeat(250))), "{link}");
            assert!(!check(format!("return a{}", link.repeat(5_000))), "{link}");
        }
    }
}
