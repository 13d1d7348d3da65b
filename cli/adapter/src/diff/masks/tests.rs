//! Tests of what the masks keep, and of how they let each value be compared.

use super::*;

fn values_of(call: &str, reply: Reply) -> MaskedValues {
    let call: Vec<Bytes> = call.split(' ').map(|word| word.to_owned().into()).collect();
    let mut values = MaskedValues::default();
    split(&call, reply, &mut values);
    values
}

fn checks(call: &str, reply: Reply) -> Vec<(String, Check)> {
    let values = values_of(call, reply);
    values.fields().iter().map(|field| (field.name.clone(), field.check)).collect()
}

fn list(words: &[&'static str]) -> Reply {
    Reply::Array(words.iter().map(|word| Reply::bulk(*word)).collect())
}

#[test]
fn a_field_of_info_is_compared_unless_it_has_a_reason() {
    let text = "sync_full:2\r\nevicted_keys:1\r\nnew_field:0\r\nslave_repl_offset:14\r\n\
                used_memory:1\r\nos:Linux\r\n";
    let found = Vec::from_iter(checks("INFO", Reply::bulk(text)).into_iter().map(|it| it.1));
    assert_eq!(found, [Exact, Exact, Exact, IfConstant, Never(Resources), Never(Host)]);
}

#[test]
fn the_replicas_in_info_are_compared_in_any_order() {
    let info = |text: &'static str| values_of("INFO", Reply::bulk(text));
    let both = info("slave0:port=1,state=online,lag=0\r\nslave1:port=2,state=online,lag=1\r\n");
    assert_eq!(both, info("slave0:port=2,state=online,lag=1\r\nslave1:port=1,state=online,lag=0"));
    assert_ne!(both, info("slave0:port=1,state=online,lag=0\r\nslave1:port=2,state=send_bulk"));
}

#[test]
fn a_page_of_scan_is_compared_only_if_it_has_all_keys() {
    let page = |cursor, keys| Reply::Array(vec![Reply::bulk(cursor), list(keys)]);
    let whole = values_of("SCAN 0", page("0", &["a", "b"]));
    assert_eq!(whole, values_of("SCAN 0", page("0", &["b", "a"])));
    assert_ne!(whole, values_of("SCAN 0", page("0", &["a"])));

    assert_eq!(checks("SCAN 0", page("12", &["a"]))[0].1, Never(HashOrder));
    assert_eq!(checks("SCAN 12", page("0", &["a"]))[0].1, Never(HashOrder));
}

#[test]
fn only_an_entry_id_from_the_clock_is_left_out() {
    assert_eq!(checks("XADD s 1-0 a b", Reply::bulk("1-0"))[0].1, Exact);
    assert_eq!(checks("XADD s * a b", Reply::bulk("1800000000000-0"))[0].1, Never(Clock));
}

#[test]
fn no_mask_drops_a_value_without_recording_it() {
    let changed = |call: &[Bytes], reply: &Reply| masked(call, reply.clone()) != *reply;
    for (words, _) in MASKS {
        let call: Vec<Bytes> = words.iter().map(|word| Bytes::from(*word)).collect();
        for reply in [Reply::Integer(7), list(&["id", "x"])] {
            let values = values_of(&words.join(" "), reply.clone());
            assert!(!changed(&call, &reply) || !values.fields().is_empty(), "{words:?}: {reply:?}");
        }
    }
}
