//! One BM25 index over texts of the same kind, such as all titles.

use bm25::{Embedder, EmbedderBuilder, Scorer};

/// Hands terms that are already separated by spaces to `bm25`, so that a text is stemmed only once.
struct Terms;

impl bm25::Tokenizer for Terms {
    fn tokenize(&self, terms: &str) -> Vec<String> {
        terms.split_whitespace().map(str::to_owned).collect()
    }
}

/// The address of an indexed text: the index of its document, and its index within that.
type TextId = (usize, usize);

/// The text of a document that matches a query best.
#[derive(Clone, Copy, Default)]
pub struct Match {
    /// The index among the document's texts.
    pub text: usize,
    /// The BM25 score; 0 if no text matches.
    pub score: f32,
}

pub struct Field {
    embedder: Embedder<u64, Terms>,
    scorer: Scorer<TextId, u64>,
    documents: usize,
}

impl Field {
    /// Indexes any number of texts for each document. A text is its terms, separated by spaces.
    pub fn new(documents: &[Vec<String>]) -> Field {
        let corpus: Vec<&str> = documents.iter().flatten().map(String::as_str).collect();
        let embedder = EmbedderBuilder::with_tokenizer_and_fit_to_corpus(Terms, &corpus).build();
        let mut field = Field { embedder, scorer: Scorer::new(), documents: documents.len() };
        for (document, texts) in documents.iter().enumerate() {
            for (text, terms) in texts.iter().enumerate() {
                field.scorer.upsert(&(document, text), field.embedder.embed(terms));
            }
        }
        field
    }

    /// The best match of each document. Of two equal ones, the earlier text wins.
    pub fn matches(&self, terms: &str) -> Vec<Match> {
        let mut found = self.scorer.matches(&self.embedder.embed(terms));
        found.sort_by_key(|scored| scored.id);
        let mut best = vec![Match::default(); self.documents];
        for scored in found {
            let (document, text) = scored.id;
            if scored.score > best[document].score {
                best[document] = Match { text, score: scored.score };
            }
        }
        best
    }
}
