//! User input during a lesson, interactive or not.

use std::io::{self, BufRead};

use hashslot::failure::Failure;

/// The source of answers: a user's input stream, or none in non-interactive mode.
pub enum Learner {
    Nobody,
    Person(Box<dyn BufRead>),
}

/// A parsed line of user input.
#[derive(Debug, PartialEq, Eq)]
pub enum Typed {
    /// An empty line.
    Enter,
    Numbers(Vec<usize>),
    Text(String),
}

impl Learner {
    pub fn at_terminal() -> Learner {
        Learner::Person(Box::new(io::stdin().lock()))
    }

    pub fn is_there(&self) -> bool {
        matches!(self, Learner::Person(_))
    }

    /// Reads one line of input. Returns `Failure::Left` on end of input or `q`.
    pub fn read(&mut self) -> Result<Typed, Failure> {
        let Learner::Person(input) = self else { return Ok(Typed::Enter) };
        let mut line = String::new();
        let unreadable = |error| Failure::new(format!("the input could not be read: {error}"));
        if hashslot::progress::waiting(|| input.read_line(&mut line)).map_err(unreadable)? == 0 {
            return Err(Failure::Left);
        }
        match line.trim() {
            "" => Ok(Typed::Enter),
            "q" | "quit" | "exit" => Err(Failure::Left),
            text => Ok(understand(text)),
        }
    }
}

/// Parses numbers separated by spaces or commas; anything else is text.
fn understand(text: &str) -> Typed {
    let words = text.split([' ', ',']).filter(|word| !word.is_empty());
    let numbers: Result<Vec<usize>, _> = words.map(str::parse).collect();
    match numbers {
        Ok(numbers) => Typed::Numbers(numbers),
        Err(_) => Typed::Text(text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_told_from_lines() {
        let mut learner = Learner::Person(Box::new(io::Cursor::new("\n2\n1, 3\n$ beliefs\nq\n")));
        assert_eq!(learner.read().unwrap(), Typed::Enter);
        assert_eq!(learner.read().unwrap(), Typed::Numbers(vec![2]));
        assert_eq!(learner.read().unwrap(), Typed::Numbers(vec![1, 3]));
        assert_eq!(learner.read().unwrap(), Typed::Text("$ beliefs".to_owned()));
        assert!(matches!(learner.read(), Err(Failure::Left)));
    }
}
