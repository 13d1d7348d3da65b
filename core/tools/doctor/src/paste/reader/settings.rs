//! The lines that have names and values: INFO, configuration files and CONFIG GET.

use super::Reader;
use crate::paste::prefix::Prefixed;
use crate::paste::{Config, Field, Info, PartKind, config, info};

impl Reader {
    pub(super) fn read_info(&mut self, number: usize, line: &Prefixed) -> bool {
        let body = info::without_lead(line.body);
        let is_open = self.place.kind == Some(PartKind::Info) && self.block.bytes() == 0;
        if !(info::starts(body) || is_open && info::continues(body)) {
            return false;
        }
        for (text, name, value) in info::fields(body) {
            self.add_field(number, line.source, text, name, value);
        }
        true
    }

    /// Adds a field of INFO, whose line is `text`.
    pub(super) fn add_field(
        &mut self,
        number: usize,
        prefix: Option<&str>,
        text: &str,
        name: String,
        value: &str,
    ) {
        let source = self.note(PartKind::Info, number, prefix);
        let field = Field { value: value.to_owned(), quote: self.quote(number, text) };
        let is_same_section = self.sections.0.last() == Some(&self.place.section);
        let is_next = |info: &&mut Info| {
            let is_new_name = !info.fields.contains_key(&name) || name == "module";
            is_same_section && info.source == source && is_new_name
        };
        if let Some(info) = self.paste.infos.last_mut().filter(is_next) {
            info.fields.insert(name, field);
        } else {
            self.paste.infos.push(Info { source, table: None, fields: [(name, field)].into() });
            self.sections.0.push(self.place.section);
        }
        self.transcribe(prefix, text);
    }

    pub(super) fn read_config(&mut self, number: usize, line: &Prefixed) -> bool {
        // Without a terminal, redis-cli prints each name and each value on a line of its own.
        if let Some(name) = self.place.setting.take() {
            self.add_setting(number, line.source, &name, line.body);
            return true;
        }
        if self.place.is_command && config::is_name(line.body) {
            self.place.setting = Some(line.body.to_owned());
            return true;
        }
        let Some(directives) = config::directives(line.body) else { return false };
        for (text, name, value) in directives {
            let field = Field { value, quote: self.quote(number, text) };
            self.add_directive(line.source, name, field, !self.place.origin.is_filtered);
            self.transcribe(line.source, text);
        }
        true
    }

    pub(super) fn read_arguments(&mut self, number: usize, line: &Prefixed) -> bool {
        let directives = config::arguments(line.body);
        for (name, value) in &directives {
            self.add_setting(number, line.source, name, value);
        }
        !directives.is_empty()
    }

    /// Adds a setting that is not from a file.
    pub(super) fn add_setting(
        &mut self,
        number: usize,
        source: Option<&str>,
        name: &str,
        value: &str,
    ) {
        let shown = if value.is_empty() { "\"\"" } else { value };
        let quote = self.quote(number, &format!("{name} {shown}"));
        let (current_name, current_value) = config::normalize(name, value);
        self.add_directive(source, current_name, Field { value: current_value, quote }, false);
        self.transcribe(source, &format!("1) \"{name}\" 2) \"{value}\""));
    }

    fn add_directive(&mut self, prefix: Option<&str>, name: String, field: Field, is_file: bool) {
        let is_after_break = self.place.kind != Some(PartKind::Config);
        let source = self.note(PartKind::Config, field.quote.line, prefix);
        let is_repeated = self.directive_names.contains(&name) && !config::is_repeatable(&name);
        // A repeated directive alone does not start a new file: CONFIG REWRITE and users append
        // duplicates.
        let is_next_file = is_repeated && (is_after_break || name == "port" || !is_file);
        let is_same = |config: &Config| config.source == source && config.is_file == is_file;
        if is_next_file
            || self.directive_names.is_empty()
            || !self.paste.configs.last().is_some_and(is_same)
        {
            self.paste.configs.push(Config { source, is_file, directives: Vec::new() });
            self.directive_names.clear();
        }
        self.directive_names.insert(name.clone());
        if let Some(config) = self.paste.configs.last_mut() {
            config.directives.push((name, field));
        }
    }
}
