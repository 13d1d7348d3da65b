//! The picture of an open incident gives nothing away that no reply has shown.

use hashslot_core_tests::test_lab::TestLab;
use hashslot_lab::BUILTIN_INCIDENTS;
use hashslot_lesson::incident::IncidentRequest;
use hashslot_message::English;
use hashslot_stage::geometry::Size;
use hashslot_stage::{Drawing, EstimatedWidths, KnownCluster};

use super::{ask, state};

const QUESTIONS: [&str; 5] =
    ["7000> PING", "7001> PING", "7002> CLUSTER INFO", "7000> ROLE", "7000> CLUSTER NODES"];

fn pictures(page: &mut TestLab) -> [Drawing; 2] {
    let nodes = state(page.show()).nodes;
    let cluster = KnownCluster { nodes: &nodes, shop: None, shards: &[] };
    [(390.0, 232.0), (866.0, 384.0)].map(|(width, height)| {
        cluster.draw(&cluster.layout(Size { width, height }), &English, &EstimatedWidths)
    })
}

#[test]
fn two_variants_have_equal_pictures_until_a_reply_differs() {
    let mut told_apart = 0;
    for builtin in BUILTIN_INCIDENTS {
        let [mut one, mut other] = [0, 1].map(|seed| {
            let mut page = TestLab::at(builtin.id);
            ask(&mut page, IncidentRequest::Start { seed });
            page
        });
        assert!(pictures(&mut one) == pictures(&mut other), "{} at its start", builtin.id);

        let mut has_reply_differed = false;
        for line in QUESTIONS {
            has_reply_differed |= one.print(line) != other.print(line);
            let are_equal = pictures(&mut one) == pictures(&mut other);
            assert!(are_equal || has_reply_differed, "{} after {line}", builtin.id);
            told_apart += usize::from(!are_equal);
        }
    }
    assert!(told_apart > 0, "replies do change the picture");
}
