//! Typed lines: the reader resolves each into ordinary requests, and only those are recorded.
//!
//! So a link does not depend on the reader's rules, and replays without it.

use hashslot_base::SimDuration;
use hashslot_lesson::format::Move;
use hashslot_lesson::guide::Driver;
use hashslot_lesson::level::Operator;
use hashslot_lesson::readable::Format;
use hashslot_lesson::reader::Input;
use hashslot_lesson::{Activity, Refusal};
use hashslot_message::Message;
use hashslot_sim::World;
use hashslot_sim::step::{Line, Port, Step};

use super::{Kind, Workspace};
use crate::level::LevelRequest;
use crate::reader::ReadLine;
use crate::request::{CursorRequest, PlayRequest, RunRequest, TypedLine};
use crate::response::{LabResult, ResponseKind, ViewState};
use crate::viewpoint::Viewpoint;

/// Plays the requests that one typed line stands for, and collects their output.
struct LineDriver<'a> {
    workspace: &'a mut Workspace,
    viewpoint: &'a mut Viewpoint,
    printed: Vec<String>,
    /// The format that all output so far has in common.
    format: Option<Format>,
    /// The view state after the last request, unless the cursor has moved since.
    shown: Option<Box<ViewState>>,
    /// The node of the prompt `>` after the last step, which the cursor has yet to reach.
    cli_at: Option<u16>,
    has_acted: bool,
}

impl Workspace {
    /// Reads a typed line, and plays what it stands for.
    pub(super) fn type_line(&mut self, line: TypedLine, viewpoint: &mut Viewpoint) -> LabResult {
        if self.player.activity() == Activity::Shell {
            return self.type_in_workshop(&line.text, viewpoint);
        }

        let mut reader = self.reader.clone();
        let mut driver = LineDriver {
            workspace: self,
            viewpoint,
            printed: Vec::new(),
            format: None,
            shown: None,
            cli_at: None,
            has_acted: false,
        };
        let result = match reader.read(&line.text, None, &mut driver) {
            ReadLine::Followed(result) => result,
            ReadLine::Invalid(error) => Err(error.into()),
            ReadLine::Input(Input::Move(what)) => driver.play_move(&what),
            // An incident shows the line as it was typed.
            ReadLine::Input(Input::Line(read)) if line.parsed.as_ref() == Ok(&read) => {
                driver.play(PlayRequest::Do(line))
            }
            ReadLine::Input(Input::Line(read)) => driver.run(read),
        };

        let edit = reader.guide.edit_since(&driver.workspace.reader.guide);
        if !edit.is_empty() {
            let request = RunRequest::Play(PlayRequest::Edit(edit));
            driver.workspace.handle(request, driver.viewpoint)?;
            driver.shown = driver.shown.filter(|shown| shown.refusal.is_some());
        }
        driver.workspace.reader = reader;
        driver.into_response(result)
    }

    /// The steps of a move at this moment. `new_node` is the port for a node that it adds.
    pub(crate) fn steps_of(
        &self,
        what: &Move,
        new_node: Option<Port>,
    ) -> Result<Vec<Step>, Refusal> {
        match self.kind {
            // Time runs by itself here, so no gesture needs to wait.
            Kind::Sandbox(_) | Kind::Served(_) => {
                Operator::of(self.player.session().world()).with_new_node(new_node).steps_of(what)
            }
            Kind::Unit | Kind::Recording(_) => self.player.expand(what, new_node),
        }
    }
}

impl LineDriver<'_> {
    fn play(&mut self, request: PlayRequest) -> Result<(), Refusal> {
        let format = match &request {
            PlayRequest::Do(TypedLine { parsed: Ok(line), .. }) => Some(Format::of(line)),
            _ => None,
        };
        let request = RunRequest::Play(request);
        // Not in a replay: a stored link can hold a slip, which has counted as a move.
        request.step().map_or(Ok(()), |step| self.workspace.player.check_syntax(step))?;

        let response = self.workspace.handle_and_wait(request, self.viewpoint)?;
        self.has_acted = true;
        let ResponseKind::Did { printed, shown, cli_at } = response else { return Ok(()) };
        self.cli_at = Some(cli_at);
        if !printed.is_empty() {
            let format = format.unwrap_or(shown.output_format);

            // One shell line can run several commands, and any of them may print stored values.
            let is_mixed = self.format.is_some_and(|earlier| earlier != format);
            self.format = Some(if is_mixed { Format::Plain } else { format });
        }
        self.printed.extend(printed);
        let refusal = self.shown.insert(shown).refusal.clone();
        refusal.map_or(Ok(()), |hint| Err(Message::verbatim(hint).into()))
    }

    /// Plays a gesture as a click does: a level takes its steps as one action.
    fn play_move(&mut self, what: &Move) -> Result<(), Refusal> {
        let steps = self.workspace.steps_of(what, None)?;
        if self.workspace.player.activity().is_on_main_run() {
            let lines = steps.iter().map(Step::to_string).collect();
            return self.play(PlayRequest::Level(LevelRequest::Act(lines)));
        }

        for (index, step) in steps.into_iter().enumerate() {
            // A step leaves the cursor where it was, and the next would fork from there.
            if index > 0 {
                self.workspace
                    .handle(RunRequest::Cursor(CursorRequest::CatchUp), self.viewpoint)?;
            }
            self.print(format!("# {step}"));
            self.run(Line::Step(step))?;
        }
        Ok(())
    }

    fn into_response(mut self, result: Result<(), Refusal>) -> LabResult {
        let mut refusal = self.shown.as_ref().and_then(|shown| shown.refusal.clone());
        match result {
            Err(refused) if !self.has_acted => return Err(refused),
            // The steps before the refusal have run, so the page needs the new state.
            Err(refused) if refusal.is_none() => {
                let hint = refused.message().render((self.workspace.locale)());
                self.printed.push(format!("(refused) {hint}"));
                (refusal, self.shown) = (Some(hint), None);
            }
            _ => {}
        }

        let mut shown =
            self.shown.unwrap_or_else(|| self.workspace.view_state(self.viewpoint).into());
        shown.refusal = refusal;
        shown.output_format = self.format.unwrap_or_default();
        let cli_at = self.cli_at.unwrap_or(shown.cli_at);
        Ok(ResponseKind::Did { printed: self.printed, cli_at, shown })
    }
}

impl Driver for LineDriver<'_> {
    fn world(&self) -> &World {
        self.workspace.player.session().world()
    }

    fn has_shell(&self) -> bool {
        self.workspace.sandbox().is_some()
    }

    fn run(&mut self, line: Line) -> Result<(), Refusal> {
        self.play(PlayRequest::Do(TypedLine { text: line.to_string(), parsed: Ok(line) }))
    }

    fn elapse(&mut self, span: SimDuration) -> Result<(), Refusal> {
        self.play(PlayRequest::Elapse(span))
    }

    fn print(&mut self, line: String) {
        self.printed.push(line);
    }

    fn note(&mut self, note: Message) {
        self.print(format!("# {}", note.render((self.workspace.locale)())));
    }
}
