//! Tests of readable output, on the replies of a simulated cluster.

use hashslot_base::SimDuration;
use hashslot_sim::{Session, Setup};

use super::*;
use crate::format::{ExpectedLine, GestureTool, Order, Tool};
use crate::transcript::perform;

/// Plays `lines`, and returns the format and the output of the last.
fn printed(lines: &[&str]) -> (Format, Vec<String>) {
    let mut session = Session::new(Setup::default());
    let play = |text: &&str| {
        let line = Line::parse(text).unwrap();
        (Format::of(&line), perform(&mut session, &line))
    };
    lines.iter().map(play).collect::<Vec<_>>().pop().unwrap()
}

/// The shown lines, with the summary of each fold in brackets.
fn shown((format, output): &(Format, Vec<String>), expected: &str) -> Vec<String> {
    let lines = expected.lines().map(|text| ExpectedLine::parse(1, text)).collect();
    let text = |part| match part {
        Part::Line(index) => String::clone(&output[index]),
        Part::Fold(fold) => format!("[{}]", fold.summary().english()),
    };
    let expected = Expected { lines, order: Order::Ordered };
    outline(*format, output, Some(&expected)).into_iter().map(text).collect()
}

#[test]
fn the_lines_that_an_author_expects_are_shown_and_the_others_folded() {
    let info = printed(&["7000> CLUSTER INFO"]);
    let rest = format!("[{} more lines]", crate::format::trimmed(&info.1).len() - 6);
    let parts = shown(&info, "...\ncluster_known_nodes:<int>\n...");
    let parts: Vec<&str> = parts.iter().map(|part| part.trim_end()).collect();
    assert_eq!(parts, ["[5 more lines]", "cluster_known_nodes:6", &rest]);
}

#[test]
fn a_reply_stays_whole_if_its_author_names_no_line_of_it() {
    let nodes = printed(&["7000> CLUSTER NODES"]);
    for expected in ["...", "", "...\nanother line\n..."] {
        assert_eq!(shown(&nodes, expected), nodes.1[..6], "{expected}");
    }
}

/// One line of each form in which the simulator prints an error.
#[test]
fn an_error_is_never_folded() {
    let of_any = [
        "(error) MOVED 12182 127.0.0.1:7002",
        "5) (error) WRONGTYPE",
        "   2) 1) (error) ERR syntax error",
        "(refused) there is no node 7009",
        "(bug) two masters have one epoch",
        "Could not connect to Redis at 127.0.0.1:7001: Connection refused",
        "Error: Server closed the connection",
        "SCAN error: NOAUTH Authentication required.",
        "TYPE returned an error: MOVED 12182 127.0.0.1:7002",
    ];
    let of_manager = [
        "[ERR] Not all 16384 slots are covered by nodes.",
        "[WARNING] The following slots are open: 5.",
        "*** Please fix your cluster problems before resharding",
        "clusterManagerMoveSlot failed: IOERR error or timeout reading to target instance",
        "Node 127.0.0.1:7000 replied with error:",
        "BUSYKEY Target key name already exists.",
        "ERR setting node-timeout for 127.0.0.1:7000: NOPERM",
    ];
    let formats = [Format::Plain, Format::NodeTable, Format::NodeIds, Format::ClusterManager];
    let mut cases = Vec::from_iter(of_manager.map(|error| (Format::ClusterManager, error)));
    for format in formats {
        cases.extend(of_any.map(|error| (format, error)));
    }

    // A line is folded because the author leaves it out, or because the reply is very long.
    for (format, error) in cases {
        for (length, expected) in [(9, "first\n..."), (401, "")] {
            let mut lines = vec!["other".to_owned(); length];
            lines[0] = "first".to_owned();
            lines[length / 2] = error.to_owned();

            let parts = shown(&(format, lines), expected);
            let at = parts.iter().position(|part| part == error).expect(error);
            assert!(parts[at - 1].ends_with(" more lines]"), "{parts:?}");
            assert!(parts[at + 1].ends_with(" more lines]"), "{parts:?}");
        }
    }
}

#[test]
fn a_reshard_has_three_folds_whether_or_not_its_author_wrote_it_out() {
    let reshard = printed(&["$ redis-cli --cluster reshard 127.0.0.1:7000 \
        --cluster-from <id 7000> --cluster-to <id 7001> --cluster-slots 100 --cluster-yes"]);
    let folds = |expected: &str| {
        let is_fold = |part: &String| part.starts_with('[') && part.ends_with(']');
        shown(&reshard, expected).into_iter().filter(is_fold).collect::<Vec<_>>()
    };

    let all = ["[the nodes, 18 lines]", "[the plan, 100 lines]", "[98 more slots]"];
    assert_eq!(folds(""), all);
    assert_eq!(folds(&reshard.1.join("\n")), all[1..]);
}

#[test]
fn only_the_middle_of_a_very_long_reply_is_folded() {
    let parts = shown(&(Format::Plain, (0..1_000).map(|line| line.to_string()).collect()), "");
    assert_eq!((parts.len(), &parts[8][..], &parts[16][..]), (17, "[984 more lines]", "999"));
}

#[test]
fn each_field_of_a_row_is_explained_and_the_spans_are_the_line() {
    for command in ["7000> CLUSTER NODES", "7000> CLUSTER REPLICAS <id 7000>", "$ nodes.conf 7000"]
    {
        let (format, output) = printed(&[command]);
        let found = spans(format, &output[0]);
        assert_eq!(found.iter().map(|span| span.text).collect::<String>(), output[0]);

        let fields: Vec<&Span> = found.iter().filter(|span| span.field.is_some()).collect();
        assert!(fields[0].id.is_some() && fields[1].id.is_none(), "{command}");
        assert!(fields[6].explanation().unwrap().english().starts_with("The config epoch."));
        assert_eq!(fields[7].text, "connected");
    }
}

#[test]
fn a_stored_value_that_looks_like_such_output_stays_plain() {
    let row = printed(&["7000> CLUSTER NODES"]).1.remove(0);
    let moves = "Moving slot 1 from a to b:\\n".repeat(9);
    let set = format!("7000> SET b \"{row}\\n{moves}[ERR] x\\n(error) y\"");
    let reads = [
        "7000> GET b",
        "$ redis-cli --raw -p 7000 GET b",
        "$ redis-cli --cluster call 127.0.0.1:7000 GET b",
    ];

    for read in reads {
        let (format, output) = printed(&[&set, read]);
        assert!(output.iter().any(|line| line.contains(&row)), "{output:?}");
        assert!(outline(format, &output, None).iter().all(|part| matches!(part, Part::Line(_))));
        for line in &output {
            assert!(spans(format, line).iter().all(|it| it.id.is_none() && it.field.is_none()));
            assert!(!format.is_error(line), "{line}");
        }
    }
}

#[test]
fn a_wait_is_a_sentence() {
    let said = |line: &str, millis: Option<u64>| {
        let took = millis.map(SimDuration::from_millis);
        wait_sentence(&Step::parse(line).unwrap(), took).map(|sentence| sentence.english())
    };
    let wait = "$ run until 7000 sees 7001 pfail";
    assert_eq!(said(wait, None).unwrap(), "Wait until 7000 suspects 7001.");
    assert_eq!(said(wait, Some(5_640)).unwrap(), "5.6 s pass, until 7000 suspects 7001.");
    assert_eq!(said("$ run 70s", Some(70_001)).unwrap(), "70.0 s pass.");
    assert_eq!(said("$ kill 7001", None), None);
}

#[test]
fn a_tool_shows_how_it_is_typed() {
    let verb = |name: &str| syntax_of(&Tool::Verb(name.to_owned()));
    assert_eq!(["cut", "restart"].map(verb), ["cut NODE <-> NODE", "restart NODE"]);
    assert_eq!(syntax_of(&Tool::Command(vec!["SET".to_owned()])), "SET key value");
    assert_eq!(syntax_of(&Tool::Command(vec!["ZADD".to_owned()])), "ZADD key score member");

    let migrate = syntax_of(&Tool::Command(vec!["MIGRATE".to_owned()]));
    assert_eq!(migrate, "MIGRATE host port key destination-db timeout [REPLACE]");
    let kill = syntax_of(&Tool::Command(vec!["CLIENT".to_owned(), "KILL".to_owned()]));
    assert_eq!(kill, "CLIENT KILL ip:port | option value ...");

    let gesture = |name| syntax_of(&Tool::Gesture(GestureTool::parse(name).unwrap()));
    let forms = ["move key", "stop 7000 7001", "balance"].map(gesture);
    assert_eq!(forms, ["move key SOURCE KEY", "stop NODE", "balance"]);
}
