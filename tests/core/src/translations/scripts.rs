//! Finds the calls of `t` and `tn` in the scripts of `web/static`.

use serde_json::Deserializer;

/// Returns the string arguments of each `t("text")` and `tn("one", "other", count)`.
pub(super) fn templates(script: &str) -> Vec<Vec<String>> {
    let is_name = |letter: char| letter.is_alphanumeric() || "_.$".contains(letter);
    let call_at = |(open, _): (usize, &str)| {
        let name = &script[script[..open].trim_end_matches(is_name).len()..open];
        let (mut forms, mut rest) = (Vec::new(), &script[open + 1..]);
        while ["t", "tn"].contains(&name) && rest.trim_start().starts_with('"') {
            let mut strings = Deserializer::from_str(rest).into_iter::<String>();
            forms.push(strings.next()?.ok()?);
            rest = rest[strings.byte_offset()..].trim_start_matches(',');
        }
        (!forms.is_empty()).then_some(forms)
    };
    script.match_indices('(').filter_map(call_at).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_strings_of_t_and_tn_are_found() {
        let script = r#"split("a"); t("B \u2713", { c: "d" }); tn(
            "One", "{count}", 2); const t = (text) => t(text);"#;
        assert_eq!(super::templates(script), [vec!["B ✓"], vec!["One", "{count}"]]);
    }
}
