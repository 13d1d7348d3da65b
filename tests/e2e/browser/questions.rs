//! The twenty questions of `docs/teach.md`, each answered in a real browser in at most three
//! actions.

use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme};

use super::lesson::{play_until, to_present};

/// A user action.
enum Action {
    Click(&'static str),
    /// Clicks the first element that matches the selector and contains the text.
    ClickText(&'static str, &'static str),
    Press(&'static str),
    /// Selects a value in a `<select>`.
    Choose(&'static str, &'static str),
    Type(&'static str, &'static str),
}

use Action::{Choose, Click, ClickText, Press, Type};

/// A question as worded in the document, the actions that answer it, and the selector and text of
/// the answer.
struct Question {
    asked: &'static str,
    actions: &'static [Action],
    answer: (&'static str, &'static str),
}

const QUESTIONS: [Question; 20] = [
    Question {
        asked: "Who thinks that 7001 is dead?",
        actions: &[Press("2")],
        answer: (".beliefs table", "7001"),
    },
    Question {
        asked: "Why did 7004 win?",
        actions: &[Click("#track [data-label='new master'] .reach"), Click("#why")],
        answer: ("#because", "wins the election"),
    },
    Question {
        asked: "Why did 7004 refuse my read, although it had a copy?",
        actions: &[
            Press("1"),
            ClickText(".events button.told", "(error) CLUSTERDOWN The cluster is down"),
            Click("#why"),
        ],
        answer: ("#because", "7004 answers CLUSTERDOWN: 7001 has failed"),
    },
    Question {
        asked: "Where did my write go?",
        actions: &[Press("5")],
        answer: (".writes", "Acknowledged"),
    },
    Question {
        asked: "What did 7000 know at that moment?",
        actions: &[
            Click("#track [data-label=PFAIL] .reach"),
            Click("#view summary"),
            Choose("#seen-by", "7000"),
        ],
        answer: (".stage .caption", "7000"),
    },
    Question {
        asked: "Show only the votes",
        actions: &[Press("1"), ClickText(".chip", "Votes")],
        answer: (".events .rows", "votes for 7004"),
    },
    Question {
        asked: "In which slot is my key, and which node owns this slot?",
        actions: &[Press("4"), Type("#key-to-hash", "user:1")],
        answer: (".key-field", "10778"),
    },
    Question {
        asked: "How long was 7001 missing before anybody took its place?",
        actions: &[Click("#track [data-label='new master'] .reach")],
        answer: ("#clock", "since kill 7001"),
    },
    Question {
        asked: "Why does 7003 still think that 7001 is alive?",
        actions: &[
            Click("#track [data-label=PFAIL] .reach"),
            Press("2"),
            Click("#belief-7003-7001"),
        ],
        answer: (".beliefs .chosen", "7003 thinks of 7001"),
    },
    Question {
        asked: "What if 7000 had died as well?",
        actions: &[
            Click("#track [data-label='kill 7001'] .reach"),
            Click(".node[data-port='7000']"),
            ClickText("[role=menuitem]", "Stop"),
        ],
        answer: (".lanes", "kill 7000 at"),
    },
    Question {
        asked: "Why is 7004 a master now?",
        actions: &[Press("3"), Click("[aria-label='Why is 7004 in this state?']")],
        answer: ("#because", "wins the election"),
    },
    Question {
        asked: "Which nodes have my key?",
        actions: &[Press("5")],
        answer: (".copies", "7004 (owner)"),
    },
    Question {
        asked: "How far behind its master is a replica?",
        actions: &[Press("5")],
        answer: (".streams", "link up"),
    },
    Question {
        asked: "Which slots does 7004 have?",
        actions: &[Press("4")],
        answer: (".owners", "5461-10922"),
    },
    Question {
        asked: "What did 7005 do?",
        actions: &[Press("1"), Choose("[aria-label='Node or client']", "7005")],
        answer: (".events .rows", "7005 marks 7001 as PFAIL"),
    },
    Question {
        asked: "What have I done so far?",
        actions: &[Press("1"), ClickText(".chip", "Your steps")],
        answer: (".events .rows", "You: $ kill 7001"),
    },
    Question {
        asked: "What happens if 7001 comes back?",
        actions: &[Click(".node[data-port='7001']"), ClickText("[role=menuitem]", "Start")],
        answer: (".lanes", "restart 7001 at"),
    },
    Question {
        asked: "What does a Redis command say here?",
        actions: &[Press("`"), Type("#terminal-line", "7000> CLUSTER INFO\n")],
        answer: ("#terminal-log", "cluster_state:ok"),
    },
    Question {
        asked: "What would a real 7004 write to its log?",
        actions: &[Press("`"), Type("#terminal-line", "$ log 7004\n")],
        answer: ("#terminal-log", "Failover election won"),
    },
    Question {
        asked: "How can I send this moment to somebody?",
        actions: &[Press("s")],
        answer: ("#share-sheet", "Copy"),
    },
];

async fn act(page: &Page, action: &Action) {
    match action {
        Click(selector) => page.click(selector).await,
        Press(key) => {
            page.evaluate("document.activeElement?.blur(); return true;").await;
            page.press(key).await;
        }
        Type(selector, text) => page.type_into(selector, text).await,
        ClickText(selector, text) => {
            let script = format!(
                "const found = [...document.querySelectorAll({selector:?})]
                    .find((it) => it.innerText.includes({text:?}));
                 found?.click();
                 return found ? true : null;"
            );
            page.settle().await;
            page.wait_for_value(&script).await;
        }
        Choose(selector, value) => {
            let script = format!(
                "const list = document.querySelector({selector:?});
                 list.value = {value:?};
                 list.dispatchEvent(new Event('change', {{ bubbles: true }}));
                 return true;"
            );
            page.settle().await;
            page.evaluate(&script).await;
        }
    }
}

/// JavaScript that clears the filters of the event list.
const SHOW_ALL: &str = "
    document.querySelector('.chip')?.click();
    const who = document.querySelector('.events select');
    if (who) {
        who.value = '';
        who.dispatchEvent(new Event('change', { bubbles: true }));
    }
    return true;";

#[tokio::test]
async fn twenty_questions_are_answered_in_three_actions_at_most() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let document = include_str!("../../../docs/teach.md");
    let server = FileServer::start().await;
    let address = format!("{}#lesson=first-five-minutes", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.use_manual_clock().await;
    play_until(&page, "end").await;
    page.open_steps().await;
    for Question { asked, actions, answer } in &QUESTIONS {
        assert!(document.contains(asked), "the document asks: {asked}");
        assert!(actions.len() <= 3);
        to_present(&page).await;
        for action in *actions {
            act(&page, action).await;
        }
        page.wait_for_text(answer.0, answer.1).await;
        // Reset the UI: the lesson's run, the global view, no open panel, all events.
        act(&page, &Press("\u{e00c}")).await;
        page.settle().await;
        page.evaluate(SHOW_ALL).await;
        act(&page, &Choose("#seen-by", "")).await;
        page.evaluate("document.querySelector('#back-to-lesson')?.click(); return true;").await;
        act(&page, &Press("\u{e00c}")).await;
    }
    page.assert_clean().await;
}
