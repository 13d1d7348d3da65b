//! The spaces beside parameters, in languages without spaces between words.
//!
//! Chinese has a space beside Latin letters and digits only. A translator cannot know what an
//! argument will be, and so always writes the space; it is dropped here where it is wrong.

use hashslot_base::is_cjk;

use crate::{Locale, Piece};

/// Drops each space beside an argument that would stand within Chinese text.
pub(crate) fn drop_inner_spaces(pieces: &mut [Piece], locale: &dyn Locale) {
    let edges = |piece: &Piece| {
        let text = piece.render(locale);
        (text.chars().next(), text.chars().next_back())
    };
    let edges: Vec<_> = pieces.iter().map(edges).collect();
    for (index, piece) in pieces.iter_mut().enumerate() {
        let Piece::Text(text) = piece else { continue };
        let before = index.checked_sub(1).and_then(|previous| edges[previous].1);
        let after = edges.get(index + 1).and_then(|next| next.0);
        // A space between two arguments stays, unless it follows the end of a sentence.
        if text == " " && before.is_some_and(is_punctuation) {
            text.clear();
        }
        if text.strip_prefix(' ').is_some_and(|rest| are_joined(before, rest.chars().next())) {
            text.remove(0);
        }
        if text.strip_suffix(' ').is_some_and(|rest| are_joined(rest.chars().next_back(), after)) {
            text.pop();
        }
    }
}

/// Joins rendered sentences into a paragraph. Full-width punctuation has its own space.
pub fn join_sentences(sentences: impl IntoIterator<Item = String>) -> String {
    let mut paragraph = String::new();
    for (index, sentence) in sentences.into_iter().enumerate() {
        if index > 0 && !paragraph.ends_with(is_punctuation) {
            paragraph.push(' ');
        }
        paragraph.push_str(&sentence);
    }
    paragraph
}

fn are_joined(left: Option<char>, right: Option<char>) -> bool {
    left.zip(right).is_some_and(|(left, right)| {
        (is_cjk(left) && is_cjk(right)) || is_punctuation(left) || is_punctuation(right)
    })
}

fn is_punctuation(character: char) -> bool {
    is_cjk(character) && !character.is_alphanumeric()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Message, message};

    struct Unspaced;

    impl Locale for Unspaced {
        fn has_word_spaces(&self) -> bool {
            false
        }
    }

    #[test]
    fn a_space_stays_only_beside_latin_text() {
        let asks = |who: &str| message!("向 {who} 发送。", who);
        assert_eq!(asks("7001").render(&Unspaced), "向 7001 发送。");
        assert_eq!(asks("客户端").render(&Unspaced), "向客户端发送。");
        assert_eq!(asks("7001（主节点）").render(&Unspaced), "向 7001（主节点）发送。");
        assert_eq!(asks("客户端").english(), "向 客户端 发送。");
    }

    #[test]
    fn a_sentence_follows_a_full_width_stop_directly() {
        let both = Message::plain("好。").then(Message::plain("7001 在线。"));
        assert_eq!(both.render(&Unspaced), "好。7001 在线。");
        assert_eq!(join_sentences(["好。", "Yes.", "No."].map(String::from)), "好。Yes. No.");
    }
}
