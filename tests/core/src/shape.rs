//! The shape of a JSON value: its field paths, without the values.

use std::collections::BTreeSet;

use serde_json::Value;

/// The paths of all fields, such as `nodes[].port`.
pub fn of(value: &Value) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    add(value, "", &mut found);
    found
}

/// Panics if `json` contains a typed message, whose serialized form is not a stable interface.
pub fn assert_no_message(json: &str) {
    for field in [r#""template":"#, r#"_message":"#, r#""Verbatim":"#] {
        assert!(!json.contains(field), "the field {field} belongs to a typed message: {json}");
    }
}

fn add(value: &Value, path: &str, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            for (name, field) in fields {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                add(field, &path, found);
                found.insert(path);
            }
        }
        Value::Array(items) => items.iter().for_each(|it| add(it, &format!("{path}[]"), found)),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_named_by_their_paths() {
        let value = serde_json::json!({"a": [{"b": 1}, {"c": null}], "d": "x"});
        let paths: Vec<String> = of(&value).into_iter().collect();
        assert_eq!(paths, ["a", "a[].b", "a[].c", "d"]);
    }
}
