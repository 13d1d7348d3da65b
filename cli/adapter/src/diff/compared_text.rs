//! The text by which the outputs of a real and a simulated step are compared.

use bytes::{Bytes, BytesMut};
use hashslot_core::store::{Protocol, Reply, encode_reply};

use super::masks::masked;
use crate::plan::step_output::StepOutput;
use crate::steps::cluster::prompt_name;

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
