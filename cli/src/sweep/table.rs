//! The figures of a sweep, for people: a block for each quantity, and a line for each value.

use hashslot_core::study::{QUANTITIES, Quantity, Series, Spread, histogram};

use crate::terminal::harmless;

const BARS: usize = 24;
/// From empty to full.
const SIGNS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

pub fn table(setting: &str, all: &[Series]) -> String {
    let blocks: String = QUANTITIES.iter().map(|quantity| block(quantity, setting, all)).collect();
    let runs = all.first().map_or(0, |series| series.costs.len());
    format!(
        "{blocks}Each line is the median of {runs} clusters. In brackets: where the true median \
         is, with a\nprobability of 95 percent. The bars show all clusters.\n"
    )
}

fn block(quantity: &Quantity, setting: &str, all: &[Series]) -> String {
    let (title, digits) = (quantity.title, quantity.digits);
    let Some((least, greatest)) = Series::range(all, quantity) else {
        return format!("{title}: none\n\n");
    };
    let width = all.iter().map(|series| series.value.len()).max().unwrap_or(0);
    let line = |series: &Series| {
        let values = quantity.of(&series.costs);
        let bars = picture(histogram(&values, least, greatest));
        let expected = Spread::of(values).map_or("none".to_owned(), |it| quantity.expected(&it));
        format!("  {setting} {:<width$}  {expected:<24} |{bars}|\n", harmless(&series.value))
    };
    format!(
        "{title}: from {least:.digits$} to {greatest:.digits$}\n{}\n",
        all.iter().map(line).collect::<String>()
    )
}

fn picture(counts: [usize; BARS]) -> String {
    let most = counts.into_iter().max().unwrap_or(1).max(1);
    counts.iter().map(|count| SIGNS[(count * (SIGNS.len() - 1)).div_ceil(most)]).collect()
}
