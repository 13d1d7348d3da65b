//! Accessibility audits with axe-core, which checks the automatable WCAG rules.
//!
//! `.ci/setup test` installs axe into `.tools`. It is injected through the driver, so the page's
//! Content-Security-Policy stays as strict as in production.

use std::fs;

use serde_json::{Value, json};

use super::page::Page;
use super::root;
use crate::report::skip;

const FILE: &str = ".tools/axe/node_modules/axe-core/axe.min.js";

/// JavaScript that runs axe on the current page and returns each serious or critical violation: its
/// rule, impact and elements.
const RUN: &str = "
    const found = await axe.run(document, {
        runOnly: {
            type: 'tag',
            values: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'],
        },
        resultTypes: ['violations'],
        preload: false,
    });
    return found.violations
        .filter((breach) => ['serious', 'critical'].includes(breach.impact))
        .map((breach) => ({
            rule: breach.id, impact: breach.impact, help: breach.help,
            at: breach.nodes.slice(0, 6).map((node) => ({
                element: node.target.join(' '), why: node.failureSummary,
            })),
            count: breach.nodes.length,
        }));";

impl Page {
    /// Describes each serious or critical WCAG 2.2 AA violation on the current page. Returns none
    /// and reports a skip if axe is not installed.
    pub async fn audit(&self, screen_name: &str) -> Vec<String> {
        let Ok(axe) = fs::read_to_string(root().join(FILE)) else {
            skip("axe-core is not in .tools: .ci/setup test");
            return Vec::new();
        };
        if self.evaluate("return !window.axe;").await == true {
            self.evaluate(&format!("{axe}\nreturn true;")).await;
        }
        let found = self.evaluate(&format!("return (async () => {{ {RUN} }})();")).await;
        let violations = found.as_array().expect("axe gives a list");
        violations.iter().map(|breach| format!("{screen_name}\n{}", describe(breach))).collect()
    }
}

fn describe(breach: &Value) -> String {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let mut lines = vec![format!(
        "  {} ({}, {} times): {}",
        text(&breach["rule"]),
        text(&breach["impact"]),
        breach["count"],
        text(&breach["help"])
    )];
    for node in breach["at"].as_array().into_iter().flatten() {
        lines.push(format!("    {}", text(&node["element"])));
        let why = text(&node["why"]);
        lines.extend(why.lines().map(|line| format!("        {}", line.trim())));
    }
    if breach["at"] == json!([]) {
        lines.push("    (no element named)".to_owned());
    }
    lines.join("\n")
}
