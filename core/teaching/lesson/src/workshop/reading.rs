//! Gives a typed line to the program that would read it on a real computer.

use hashslot_message::message;
use hashslot_shell::is_listed;
use hashslot_shell::lines::statement_of;
use hashslot_sim::step::{ClientName, Line, Step};

use crate::format::is_command_name;
use crate::guide::{Driver, Guide, Recorder, client_after};
use crate::reader::{self, Addressee, Input};
use crate::{Refusal, refusal};

/// The shell commands that are Redis commands too.
const OF_BOTH: &str = "echo touch";
/// The lines with which people leave an editor.
const END_OF_FILE: &str = ":wq :x EOF ^D";

/// Plays one statement.
pub fn read(guide: &mut Guide, text: &str, recorder: &mut Recorder) -> Result<(), Refusal> {
    if recorder.world().is_asked_by_redis_cli() {
        return answer(guide, text, recorder);
    }
    if let Some(client) = guide.client().cloned() {
        return at_client(guide, text, &client, recorder);
    }

    let result = at_shell(guide, text, recorder);
    if let Some(Step::RedisCli(call)) = recorder.steps.last().map(|last| &last.outcome.step) {
        guide.set_client(client_after(call, recorder.world()));
    }
    result
}

fn answer(guide: &Guide, text: &str, recorder: &mut Recorder) -> Result<(), Refusal> {
    // redis-cli would take the command for its answer, and give up.
    if statement_of(text).is_some() {
        return Err(refusal!("redis-cli is waiting for your answer: type it, or press Ctrl-C"));
    }
    as_step(guide, text, None, recorder)
}

fn at_client(
    guide: &mut Guide,
    text: &str,
    client: &ClientName,
    recorder: &mut Recorder,
) -> Result<(), Refusal> {
    let first = first_word(text);
    if is_listed(&text.to_ascii_lowercase(), "exit quit") || is_interrupt(text) {
        guide.set_client(None);
        return Ok(());
    }
    if !is_command_name(first) && (statement_of(text).is_some() || first == "kill") {
        return Err(refusal!(
            "this is the prompt of redis-cli: type exit to get back to the shell"
        ));
    }
    as_step(guide, text, Some(client), recorder)
}

fn at_shell(guide: &mut Guide, text: &str, recorder: &mut Recorder) -> Result<(), Refusal> {
    let text = text.strip_prefix("$ ").filter(|_| !is_interrupt(text)).unwrap_or(text);
    let first = first_word(text);
    if is_interrupt(text) || is_listed(text, END_OF_FILE) {
        guide.close_file();
        return Ok(());
    }
    if is_listed(text, "exit quit") {
        if !guide.leave_container() {
            recorder.note(message!("You are in the shell already."));
        }
        return Ok(());
    }

    // As in an editor, a misspelled setting is written too. The server then refuses to start.
    if guide.has_open_file()
        && text.contains(' ')
        && statement_of(text).is_none()
        && first != "kill"
    {
        return guide.write_setting(text, recorder);
    }
    if let Some(result) = guide.follow(text, recorder) {
        return result;
    }

    match Addressee::of(text, false) {
        _ if first == "kill" || is_listed(first, OF_BOTH) => guide.follow_any(text, recorder),
        Addressee::Named | Addressee::Simulator => as_step(guide, text, None, recorder),
        _ if is_command_name(first) => Err(refusal_of_command(first, recorder)),
        _ => guide.follow_any(text, recorder),
    }
}

/// Plays a line that is a step or a query in every terminal of hashslot.
fn as_step(
    guide: &Guide,
    text: &str,
    client: Option<&ClientName>,
    recorder: &mut Recorder,
) -> Result<(), Refusal> {
    let reading = reader::read(text, client, recorder.world())?;
    reading.note.into_iter().for_each(|note| recorder.note(note));
    if guide.skips_foreign_id(&reading.input, recorder) {
        return Ok(());
    }

    match reading.input {
        Input::Line(line) => recorder.run(line),
        Input::Move(_) => Err(refusal!("a real terminal has no such command: use redis-cli")),
    }
}

fn refusal_of_command(name: &str, recorder: &Recorder) -> Refusal {
    let world = recorder.world();
    match world.servers().find(|(.., server)| server.is_running()) {
        Some((_, node, _)) => refusal!(
            "{name} is a Redis command, and this is the shell: write redis-cli -c -p {node} \
             before it",
            name,
            node
        ),
        None => refusal!("{name} is a Redis command, and no server is running yet", name),
    }
}

fn is_interrupt(text: &str) -> bool {
    Line::parse(text) == Ok(Line::Step(Step::Interrupt))
}

fn first_word(text: &str) -> &str {
    text.split_whitespace().next().unwrap_or_default()
}
