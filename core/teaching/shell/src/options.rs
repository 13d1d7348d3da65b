//! The options of a command, read as GNU's tools do: also joined, and also after the operands.

use crate::Problem;

/// The long options that are known, each with its program and its letter.
const LONG: [(&str, &str, char); 6] = [
    ("mkdir", "--parents", 'p'),
    ("rm", "--recursive", 'r'),
    ("rm", "--force", 'f'),
    ("cp", "--recursive", 'r'),
    ("sed", "--in-place", 'i'),
    ("tee", "--append", 'a'),
];

#[derive(Default)]
pub(crate) struct Options<'a> {
    /// Each letter with its value, which is empty for a flag.
    given: Vec<(char, &'a str)>,
    pub operands: Vec<&'a str>,
}

impl<'a> Options<'a> {
    /// Reads the words after the program. Letters outside `flags` and `valued` are refused.
    pub fn parse(words: &[&'a str], flags: &str, valued: &str) -> Result<Options<'a>, Problem> {
        let mut options = Options::default();
        let mut rest = words.iter().copied();
        let program = rest.next().unwrap_or_default();
        while let Some(word) = rest.next() {
            let refusal = || Problem::Unsupported(format!("{program} {word}"));
            if word == "--" {
                options.operands.extend(&mut rest);
            } else if let Some(long) = LONG.iter().find(|own| (own.0, own.1) == (program, word)) {
                options.given.push((long.2, ""));
            } else if word == "-" {
                return Err(refusal());
            } else if let Some(letters) = word.strip_prefix('-') {
                for (at, letter) in letters.char_indices() {
                    if valued.contains(letter) {
                        let joined = Some(&letters[at + 1..]).filter(|value| !value.is_empty());
                        let value = joined.or_else(|| rest.next()).ok_or_else(refusal)?;
                        options.given.push((letter, value));
                        break;
                    } else if !flags.contains(letter) {
                        return Err(refusal());
                    }
                    options.given.push((letter, ""));
                }
            } else {
                options.operands.push(word);
            }
        }
        Ok(options)
    }

    /// Whether one of these letters is given.
    pub fn has(&self, letters: &str) -> bool {
        self.given.iter().any(|(letter, _)| letters.contains(*letter))
    }

    pub fn values(&self, letter: char) -> Vec<&'a str> {
        self.given.iter().filter(|(own, _)| *own == letter).map(|(_, value)| *value).collect()
    }

    pub fn value(&self, letter: char) -> Option<&'a str> {
        self.values(letter).pop()
    }

    /// The values of `-e`, or else the first operand: the patterns of grep, or the rules of sed.
    pub fn take_scripts(&mut self) -> Vec<&'a str> {
        let scripts = self.values('e');
        if scripts.is_empty() && !self.operands.is_empty() {
            return vec![self.operands.remove(0)];
        }
        scripts
    }
}
