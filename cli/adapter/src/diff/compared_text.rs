//! The form in which the outputs of a real and a simulated step are compared.

use bytes::{Bytes, BytesMut};
use hashslot_core::sim::redis_cli::ProcessNote;
use hashslot_core::sim::step::Step;
use hashslot_core::store::{PrintForm, Protocol, Reply, encode_reply, print_reply};

use super::cli_output::compared_output;
use super::masks::{MaskedValues, is_masked, masked, split};
use crate::plan::step_output::StepOutput;
use crate::steps::cluster::prompt_name;

/// The output of a step, split into its shape and its masked values.
#[derive(Clone, Debug, Default)]
pub(super) struct ComparedOutput {
    /// One line for each piece of the output.
    pub shape: Vec<String>,
    pub values: MaskedValues,
    /// The lines of a masked reply as redis-cli would print them; empty without a mask.
    pub printed_shape: Vec<String>,
}

impl ComparedOutput {
    /// Splits what the clients of a step observed, and what its redis-cli printed.
    pub fn of(step: &Step, outputs: Vec<StepOutput>, of_redis_cli: &[ProcessNote]) -> Self {
        let mut compared = ComparedOutput::default();
        for output in outputs {
            compared.add(step, output);
        }

        let lines = compared_output(step, of_redis_cli, &mut compared.values);
        if !compared.values.fields().is_empty() {
            compared.printed_shape.extend(lines.iter().cloned());
        }
        compared.shape.extend(lines);
        compared
    }

    fn add(&mut self, step: &Step, output: StepOutput) {
        let output = match (step, output) {
            // Another client's reply is to another command, so this mask does not fit it.
            (
                Step::Command { client: sender, args, .. },
                StepOutput::Answered { client, reply },
            ) if client == *sender && is_masked(args) => {
                let reply = split(args, reply, &mut self.values);
                let printed = print_reply(&reply, PrintForm::of_call(args));
                self.printed_shape.extend(printed.lines().map(str::to_owned));
                StepOutput::Answered { client, reply }
            }
            (_, output) => output,
        };
        self.shape.push(output.shown(&[]));
    }
}

impl StepOutput {
    /// Formats the output as one line. A reply is masked and shown as escaped RESP3.
    pub fn shown(self, call: &[Bytes]) -> String {
        match self {
            StepOutput::Answered { client, reply } => {
                format!("{}< {}", prompt_name(&client), on_the_wire(&masked(call, reply)))
            }
            StepOutput::Heard { client, news } => {
                format!("{} receives {}", prompt_name(&client), on_the_wire(&news))
            }
            StepOutput::Redirected { client, to } => {
                format!("{} goes to {to}", prompt_name(&client))
            }
            StepOutput::Waiting { client } => format!("{} waits", prompt_name(&client)),
            StepOutput::Failed { client, how } => {
                format!("{} fails: {how:?}", prompt_name(&client))
            }
            StepOutput::Refused(_) => "(refused)".to_owned(),
        }
    }
}

fn on_the_wire(reply: &Reply) -> String {
    let mut bytes = BytesMut::new();
    encode_reply(reply, Protocol::Resp3, &mut bytes);
    bytes.escape_ascii().to_string()
}
