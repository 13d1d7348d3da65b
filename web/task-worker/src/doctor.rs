//! The examination of a text, which a task worker runs.

use hashslot_doctor::paste::{Input, anonymized, without_passwords};
use hashslot_doctor::recording::Separated;
use hashslot_doctor::{Paste, ReadError};
use hashslot_lab::paste_link;
use hashslot_message::Message;
use hashslot_web_tasks::{Examination, Links, Text};

/// Reads and diagnoses `texts`. An error is a message for the user.
pub fn examine(texts: &[Text]) -> Result<Examination, Message> {
    let summarized = summarized(texts).map_err(|error| error.message())?;
    let texts = summarized.as_deref().unwrap_or(texts);
    let paste = Paste::read(&inputs(texts)).map_err(|error| error.message())?;
    Ok(Examination { report: hashslot_doctor::diagnose(&paste), links: links(texts) })
}

/// Replaces MONITOR recordings by their summary, so that even a long one fits in a link.
fn summarized(texts: &[Text]) -> Result<Option<Vec<Text>>, ReadError> {
    Ok(Separated::of(&inputs(texts))?.map(|Separated { summary, rest }| {
        let all = rest.into_iter().chain([(String::new(), summary.to_line())]);
        all.map(|(name, text)| Text { name, text }).collect()
    }))
}

/// The paths of the files to which the deployment in `texts` refers.
pub fn wanted_files(texts: &[Text]) -> Vec<String> {
    hashslot_doctor::wanted_files(&inputs(texts)).into_iter().collect()
}

/// Borrows `texts` for the doctor's reader.
fn inputs(texts: &[Text]) -> Vec<Input<'_>> {
    texts.iter().map(|file| Input { name: &file.name, text: &file.text }).collect()
}

fn links(texts: &[Text]) -> Option<Links> {
    let with_heading = |file: &Text| match file.name.is_empty() {
        true => file.text.clone(),
        false => format!("==> {} <==\n{}", file.name, file.text),
    };
    if texts.iter().map(|file| file.text.len()).sum::<usize>() > paste_link::TEXT_MAX {
        return None;
    }
    let whole = texts.iter().map(with_heading).collect::<Vec<_>>().join("\n");
    Some(Links {
        named: paste_link::write(&without_passwords(&whole)),
        anonymous: paste_link::write(&anonymized(&whole)),
    })
}
