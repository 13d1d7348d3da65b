//! Chooses among the causes of a symptom by the surroundings that the text mentions.

use crate::errors::{ClientOption, ErrorKind};
use crate::paste::Topic::{Change, Cluster, Containers, Managed, Password, Sentinel, ShortTimeout};
use crate::paste::{Topic, Topics};
use crate::symptoms::record::{Advice, Cause, Problem};
use crate::symptoms::records::ASK_LOGIN;
use crate::symptoms::symptom::Symptom;

/// Names CLUSTER RESET as the cause of missing slots, if the text mentions that command.
pub fn after_reset(symptom: Symptom, topics: &Topics) -> Symptom {
    let lacks_slots = [Problem::UNASSIGNED, Problem::ALONE].contains(&symptom.problem);
    let is_general =
        symptom.cause.is_some_and(|(cause, _)| [Cause::UNASSIGNED, Cause::ALONE].contains(&cause));
    if lacks_slots && is_general && topics.has(Topic::Reset) {
        return symptom.likely(Cause::RESET);
    }
    symptom
}

/// Adapts the general symptom of `kind`.
pub fn in_context(symptom: Symptom, kind: ErrorKind, topics: &Topics) -> Symptom {
    use ErrorKind::*;
    let has = |topic| topics.has(topic);
    let of_sentinel = symptom.advice(Advice::SENTINEL_LOGIN).option(ClientOption::SentinelPassword);
    match kind {
        NoAuth if has(Sentinel) => of_sentinel.likely(Cause::SENTINEL_LOGIN).ask(ASK_LOGIN),
        NoAuth if has(Cluster) && has(Password) => {
            symptom.likely(Cause::SEED_PASSWORD).ask(ASK_LOGIN)
        }
        NeedlessAuth if has(Sentinel) => {
            of_sentinel.likely(Cause::PASSWORD_TO_SENTINEL).or(&[Cause::NO_PASSWORD]).ask(ASK_LOGIN)
        }
        WrongPass if has(Sentinel) => of_sentinel,
        BadSlot if has(Topic::SlotBraces) => symptom.likely(Cause::SLOT_BRACES),
        ProtectedMode if has(Sentinel) => symptom.advice(Advice::SENTINEL_PROTECTED),
        ReadOnly if has(Containers) && !has(Cluster) => {
            symptom.possible(Cause::ANY_NODE).or(&[Cause::ROLES_CHANGED])
        }
        NoSentinel | NoMasterFound | NoSlotMap | Timeout if has(ShortTimeout) => {
            let general = if kind == Timeout { &[Cause::SLOW_OR_GONE] } else { &[Cause::FIREWALL] };
            symptom
                .possible(Cause::SHORT_TIMEOUT)
                .or(general)
                .advice(Advice::LONGER_TIMEOUT)
                .option(ClientOption::Timeout)
        }
        NoSlotMap | TooManyRedirects | RetriesExhausted | Timeout
            if has(Change) && has(Cluster) =>
        {
            symptom
                .possible(Cause::OLD_ADDRESS)
                .or(&[Cause::RETRIES_TOO_SHORT, Cause::INTERNAL_ADDRESS])
                .advice(Advice::REFRESH)
                .option(ClientOption::Refresh)
        }
        NoSlotMap | ConnectionClosed if has(Managed) => symptom
            .possible(Cause::MANAGED_TLS)
            .or(&[Cause::FIREWALL, Cause::NO_CLUSTER])
            .advice(Advice::CLIENT_TLS)
            .option(ClientOption::Tls),
        NoSlotMap | TooManyRedirects | RetriesExhausted if has(Containers) => symptom
            .possible(Cause::INTERNAL_ADDRESS)
            .or(&[Cause::OLD_ADDRESS, Cause::TLS_OR_PASSWORD])
            .advice(Advice::TEST_ADDRESSES),
        NoSlotMap if has(Password) => symptom
            .possible(Cause::SEED_PASSWORD)
            .or(&[Cause::NO_SLOT_MAP, Cause::NO_CLUSTER])
            .advice(Advice::NOAUTH)
            .option(ClientOption::Password),
        NoSentinel | NoMasterFound if has(Password) => of_sentinel
            .possible(Cause::SENTINEL_LOGIN)
            .or(&[Cause::MASTER_IS_DOWN, Cause::MASTER_NAME]),
        NoMasterFound if has(Containers) => symptom
            .possible(Cause::MASTER_IS_DOWN)
            .or(&[Cause::NO_MASTER, Cause::MASTER_NAME])
            .advice(Advice::TEST_ADDRESSES),
        _ => symptom,
    }
}
