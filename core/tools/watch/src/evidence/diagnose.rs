//! Passes the replies of a moment to the doctor.

use hashslot_doctor::paste::Input;
use hashslot_doctor::{Paste, diagnose_named};
use hashslot_message::{Message, message};
use hashslot_report::{Outcome, Text};

use super::{Diagnosis, Evidence};

impl Evidence {
    /// Finds the problems and builds the copy. This simulates, and can take seconds.
    ///
    /// # Errors
    ///
    /// If no node has shown its table at this moment, or the replies exceed the doctor's limits.
    pub fn diagnose(&self) -> Result<Diagnosis, Message> {
        let no_table =
            || message!("No node has shown us its table at this moment. Go back on the timeline.");
        if self.transcripts.is_empty() {
            return Err(no_table());
        }
        let replies =
            self.transcripts.iter().map(|(id, text)| Input { name: &self.names[id], text });
        let settings = Input { name: "CONFIG GET", text: &self.settings };
        let inputs: Vec<Input> = replies.chain([settings]).collect();
        let mut paste = Paste::read(&inputs).map_err(|error| error.message())?;
        if paste.tables.is_empty() {
            return Err(no_table());
        }
        // A setting that was not asked for is unknown. In a file, it would have its default.
        paste.configs.iter_mut().for_each(|config| config.is_file = false);
        paste.node_containers.clone_from(&self.containers);
        paste.successors.clone_from(&self.successors);
        let mut report = diagnose_named(&paste, &self.names);
        if let Some(remark) = self.unmarked.clone().map(Text::from) {
            if matches!(report.outcome, Outcome::Healthy | Outcome::Inconclusive) {
                report.outcome = Outcome::Inconclusive;
                report.shown.insert(0, remark.clone());
            }
            if let Some(copy) = &mut report.copy {
                copy.differences.push(remark);
            }
        }
        Ok(report)
    }
}
