//! The output of `help NAME` at a prompt.

use hashslot_message::{Locale, Message, message};
use hashslot_sim::condition::FORMS;

use crate::typing;

/// One line of help.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HelpLine {
    /// The number of spaces before the text.
    pub indent: usize,
    /// The text.
    pub text: Message,
}

impl HelpLine {
    /// Renders the line with its indentation.
    pub fn render(&self, locale: &dyn Locale) -> String {
        " ".repeat(self.indent) + &self.text.render(locale)
    }
}

fn line(indent: usize, text: Message) -> HelpLine {
    HelpLine { indent, text }
}

/// Returns the help for a step's verb; `None` if there is no such verb.
pub fn of_verb(name: &str) -> Option<Vec<HelpLine>> {
    let verb = typing::verb(name)?;
    let mut lines = vec![
        line(0, message!("{name}: {about}", name, about = Message::from_table(verb.about))),
        line(2, message!("usage:    {usage}", usage = verb.usage)),
        line(2, message!("example:  {example}", example = verb.example)),
    ];
    if verb.usage.contains("CONDITION") {
        lines.push(line(2, message!("CONDITION is one of:")));
        lines.extend(FORMS.iter().map(|form| {
            let about = Message::from_table(form.about);
            line(4, message!("{usage}  ({about})", usage = form.usage, about))
        }));
    }
    Some(lines)
}

/// Returns the help for a Redis command or subcommand; `None` if there is no such command. Its
/// summary belongs to the command reference, which is not translated.
pub fn of_command(name: &str) -> Option<Vec<HelpLine>> {
    let wanted = name.to_ascii_lowercase().replace(' ', "|");
    let spec = hashslot_node::all_specs().find(|spec| spec.name == wanted)?;
    let usage = format!("{} {}", name.to_ascii_uppercase(), spec.usage);
    // Redis has no release 9, so commands added in 9.x are Valkey's.
    let program = if spec.since.starts_with("9.") { "Valkey" } else { "Redis" };
    let (summary, version) = (spec.summary, spec.since);
    Some(vec![
        line(0, Message::verbatim(usage.trim_end())),
        line(2, message!("{summary} (since {program} {version})", summary, program, version)),
    ])
}
