//! A short reference of the lesson format, above the text.

use yew::prelude::*;

/// Syntax examples with their meanings.
const ROWS: [(&str, &str); 24] = [
    ("## Heading, **bold**, `code`", "Markdown for your text"),
    ("<!-- a note -->", "for teachers; the lesson does not show it"),
    ("7000> GET user:1", "asks the node 7000"),
    ("> GET user:1", "follows redirects, like redis-cli -c"),
    ("$ kill 7001", "also crash, restart, pause, cut, heal"),
    ("$ run 5s", "waits; or: $ run until 7004 is master"),
    ("<int>, <any>, ...", "in output: any number, any text, any lines"),
    ("( ) OPTION", "in a prediction: the right one has no counter: and no never:"),
    ("counter: STEP", "in a prediction: the option would be right after this step"),
    ("cover: picture", "in a prediction: hides the whole picture until the answer"),
    ("never: REASON", "in a prediction: why the option is never right"),
    ("(x) answer | feedback", "in a quiz: the right answer; use [x] for several"),
    ("tools: kill, SET", "in a goal: what students may use; limit: says how often"),
    ("when: 7004 is master", "in a goal or an incident: what must be true at the end"),
    ("solution: STEP", "your solution, which the test plays"),
    ("fault: STEP", "in an incident: what happened before, hidden from students"),
    ("gone: 7001, keep: KEY", "a node that cannot be restarted; a key that must survive"),
    ("cause: TEXT, not: TEXT", "in an incident: the true cause, and two or more wrong ones"),
    ("hint: TEXT", "in a goal or an incident: students can ask for it"),
    ("tools: stop, add replica", "in a level: what a click offers; command: is typed"),
    ("day: STEP", "in a challenge: what happens when the shop opens"),
    ("star: TEXT", "three in a challenge; indent a condition below, such as lost = 0"),
    ("wrong: NAME", "a tempting way; indent its moves, and put the cursor there to see it"),
    ("pace: 2s", "students act while the shop is open; each move takes this long"),
];

pub fn help() -> Html {
    html! {
        <div id="editor-help" tabindex="0" role="group" aria-label="Help">
            <p>{ "New blocks go below the paragraph or block with the cursor. The lesson beside \
                  the text is played up to there. Ctrl+Z undoes any change." }</p>
            <dl>
                { for ROWS.map(|(text, meaning)| html! {
                    <div><dt><code>{ text }</code></dt><dd>{ meaning }</dd></div>
                }) }
            </dl>
        </div>
    }
}
