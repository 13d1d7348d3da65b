//! The result of pulling a deployment's images today.
//!
//! A machine may still have an older image under the same tag. The trials play that image, so that
//! a fault of the pull hides no other.

use hashslot_message::{Message, message};

use super::servers::{is_node, value};
use crate::compose::deployment::{Container, Deployment};
use crate::compose::trial::BUS_PROTECTION;
use crate::report::Verdict;
use crate::symptoms::{ASK_IMAGES, Advice, Cause, Noun, Problem, Sighting, Subject, warning};

/// A sighting for each reason why a container would not start after a fresh pull.
pub fn sightings(deployment: &Deployment) -> Vec<Sighting> {
    let first = |fails: fn(&Container) -> bool, cause, advice| {
        let container = deployment.containers.iter().find(|own| fails(own))?;
        let symptom = warning(Problem::FRESH_PULL, "troubleshooting").ask(ASK_IMAGES);
        let subject = Subject::described(Noun::Name(container.name.clone()));
        let mut seen = Sighting::new(symptom.likely(cause).advice(advice), subject);
        seen.details.value = Some(container.image.name.clone());
        Some(seen.quoting([&container.image.quote]))
    };

    let withdrawn = first(|own| own.image.is_withdrawn(), Cause::TAG_GONE, Advice::LEGACY_IMAGE);
    // An unread script or file may have the setting.
    let moved = first(lacks_bus_setting, Cause::TAG_MOVED, Advice::PIN_TAG)
        .filter(|_| deployment.unread.is_empty());
    withdrawn.into_iter().chain(moved).collect()
}

fn lacks_bus_setting(container: &Container) -> bool {
    container.image.is_moving()
        && !container.image.is_valkey
        && is_node(container)
        && value(container, BUS_PROTECTION) != Some("no")
        && value(container, "tls-cluster") != Some("yes")
}

/// The answer for servers that have started in the simulator, as `started` says.
pub fn answer(deployment: &Deployment, started: Message) -> (Verdict, Message) {
    if let Some(seen) = sightings(deployment).first() {
        let rest = message!("The other answers hold for an image that was pulled earlier.");
        return (Verdict::No, Message::from(seen.problem()).then(rest));
    }

    let mut servers = deployment.containers.iter().filter(|own| own.server.is_some());
    let Some(moving) = servers.find(|own| own.image.is_moving()) else {
        return (Verdict::Yes, started);
    };
    let caveat = message!(
        "A fresh pull of {image} gets the newest release, which was not run.",
        image = moving.image.name.as_str()
    );
    (Verdict::Yes, started.then(caveat))
}
