//! What one node has of the news.

use hashslot_message::{Arg, Message, message};
use hashslot_view::ProcessStatus;
use hashslot_view::mesh::{Knowledge, MeshNode, News, NewsKind};

use crate::{Sources, duration};

/// The look of a node's tile while the ring follows a piece of news.
#[derive(Clone, Debug, PartialEq)]
pub struct Standing {
    /// The value of `data-state`.
    pub state: &'static str,
    /// The colour class of a node that has the news.
    pub tone: &'static str,
    /// The state in words.
    pub words: Message,
}

impl Standing {
    pub fn of(sources: &Sources, port: u16) -> Option<Standing> {
        let mesh = sources.news?.mesh;
        let node = mesh.nodes.iter().find(|node| node.port == port)?;

        let is_subject = mesh.news.is_some_and(|news| news.about == port);
        let (state, words) = state_of(node, mesh.news, is_subject);
        Some(Standing { state, tone: super::curve::tone(mesh), words })
    }
}

/// The `data-state` of a node that has deleted the subject from its table.
pub const FORGOT: &str = "forgot";

/// The value of `data-state`, and the same in words. If the news is that a node comes or goes, a
/// filled node always has it in its table.
pub fn state_of(node: &MeshNode, news: Option<News>, is_subject: bool) -> (&'static str, Message) {
    if let Some(News { kind, about, .. }) = news {
        let subject = Arg::Node(about);
        match (kind, node.knowledge, node.ban) {
            (NewsKind::Forgotten, Some(Knowledge::Knows), Some(left)) => {
                return (FORGOT, message!("forgot, ban: {time}", time = duration(left)));
            }
            (NewsKind::Forgotten, Some(Knowledge::Knows), None)
            | (NewsKind::Returned, Some(Knowledge::Unaware), _) => {
                return (FORGOT, message!("forgot {node}", node = subject));
            }
            (NewsKind::Forgotten, Some(_), _) => {
                return ("knows", message!("still knows {node}", node = subject));
            }
            _ => {}
        }
    }
    match (node.knowledge, node.status) {
        (Some(Knowledge::Knows), _) => ("knows", message!("has the news")),
        (Some(Knowledge::Suspects), _) => ("suspects", message!("has only its own suspicion")),
        (_, ProcessStatus::Gone) => ("halted", message!("stopped")),
        (_, ProcessStatus::Paused) => ("halted", message!("paused")),
        (None, _) if is_subject => ("subject", message!("the news is about this node")),
        _ => ("unaware", message!("has no news")),
    }
}
