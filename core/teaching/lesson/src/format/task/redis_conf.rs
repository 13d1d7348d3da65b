//! The settings of a challenge's day, as a file that the learner takes home.

use hashslot_base::quote_arg;
use hashslot_sim::step::Step;

use super::{Challenge, Decision};

/// The node is closed to other machines until its owner decides otherwise.
const HEAD: &str = "\
# For a new practice cluster. Start each node in a folder of its own:
#   redis-server redis.conf --port 7000
# Never replace the file of an existing server with this one: it may then start empty.
# Only this computer can reach it. Set a password before you change `bind`.
bind 127.0.0.1
cluster-enabled yes
";

impl Challenge {
    /// The redis.conf for the `chosen` options; `None` unless the challenge exports one.
    ///
    /// Each setting follows the question that has decided it. A choice without a setting is for the
    /// application, and becomes only a comment.
    pub fn redis_conf(&self, chosen: &[usize]) -> Option<String> {
        let mut text = self.exports_settings.then(|| HEAD.to_owned())?;
        for line in self.settings(chosen, None) {
            text += &line;
        }

        for (choice, &option) in self.choices.iter().zip(chosen) {
            let [question, answer] = [&choice.question, &choice.options[option].label]
                .map(|it| Vec::from_iter(it.plain_text().split_whitespace()).join(" "));
            text += &format!("\n# {question} ({answer})\n");
            text.extend(self.settings(chosen, Some(choice)));
        }
        Some(text)
    }

    /// The lines for the day's `config` steps that depend on `choice`, or else on no choice.
    fn settings(&self, chosen: &[usize], choice: Option<&Decision>) -> Vec<String> {
        let mut lines = Vec::new();
        for hidden in &self.day {
            let decider = self.choices.iter().find(|it| hidden.text.contains(&it.variable()));
            let step = self.step_of(hidden, chosen, |_, _| None);
            let Ok(Some(Step::Config { name, value, .. })) = step else { continue };

            let line = format!("{} {}\n", name.as_str(), quote_arg(&value));
            if decider == choice && !lines.contains(&line) {
                lines.push(line);
            }
        }
        lines
    }
}
