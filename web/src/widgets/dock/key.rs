//! The key-to-slot calculator: the hash tag, CRC16 byte by byte and bit by bit, modulo 16,384, and
//! the slot's owner.

use std::rc::Rc;

use hashslot_base::{SLOT_COUNT, Slot, split_args};
use hashslot_view::{Hashing, SlotArc, hashing, owner_in, shifts};
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser::locale::{self, markup, t, tn};
use hashslot_view::POLYNOMIAL;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub ring: Rc<Vec<SlotArc>>,
    /// Called with the slot of the typed key; `None` if the field is empty.
    pub on_slot: Callback<Option<Slot>>,
}

#[component]
pub fn KeyField(props: &Props) -> Html {
    let typed = use_state_eq(String::new);
    let on_text = {
        let (typed, on_slot) = (typed.clone(), props.on_slot.clone());
        move |event: InputEvent| {
            let field =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
            let Some(field) = field else { return };
            let text = field.value();
            on_slot.emit((!text.is_empty()).then(|| hashing(&key_of(&text)).slot));
            typed.set(text);
        }
    };
    html! {
        <div class="key-field">
            <label for="key-to-hash">{ t!("Which slot does a key fall into?") }</label>
            <input type="text" id="key-to-hash" value={(*typed).clone()} oninput={on_text}
                placeholder="{user:1000}.cart" autocapitalize="off" autocomplete="off"
                spellcheck="false" />
            if !typed.is_empty() {
                <HashSteps key_bytes={key_of(&typed)} ring={props.ring.clone()} />
            }
        </div>
    }
}

/// Converts typed text to key bytes. Quoted text is unescaped as in redis-cli.
fn key_of(text: &str) -> Vec<u8> {
    let is_quoted = text.starts_with(['"', '\'']) && text.len() > 1;
    match split_args(text).ok().filter(|args| is_quoted && args.len() == 1) {
        Some(args) => args[0].to_vec(),
        None => text.as_bytes().to_vec(),
    }
}

#[derive(Properties, PartialEq)]
struct HashStepsProps {
    key_bytes: Vec<u8>,
    ring: Rc<Vec<SlotArc>>,
}

/// Shows each step of computing a key's slot.
#[component]
fn HashSteps(props: &HashStepsProps) -> Html {
    let way = hashing(&props.key_bytes);
    let slot = html! { <strong>{ t!("Slot {slot}", slot = way.slot) }</strong> };
    let result = match owner_in(&props.ring, way.slot) {
        Some(owner) => markup!(
            "{slot}, owned by {owner}; a ring marks it on the map.",
            slot = slot,
            owner = locale::current().node(owner),
        ),
        None => markup!("{slot}, without an owner; a ring marks it on the map.", slot = slot),
    };
    let hashed = String::from_utf8_lossy(&way.hashed).into_owned();
    html! {
        <div class="way">
            <p>
                if way.is_tag {
                    { markup!("Only the hash tag counts: {tag}",
                        tag = html! { <code>{ hashed }</code> }) }
                } else {
                    { t!("The whole key counts: it has no hash tag.") }
                }
            </p>
            <p class="sum">
                <code>{ format!("CRC16 = {} = 0x{:04X}", way.crc, way.crc) }</code><br />
                <code>{ format!("{} mod {SLOT_COUNT} = {}", way.crc, way.slot) }</code>
            </p>
            <p class="result" aria-live="polite">{ result }</p>
            { by_bytes(&way) }
        </div>
    }
}

/// The maximum number of bytes listed individually.
const BYTES_MAX: usize = 64;

fn by_bytes(way: &Hashing) -> Html {
    if way.bytes.is_empty() {
        let hint = t!("Nothing is hashed, so the register stays 0.");
        return html! { <p class="hint">{ hint }</p> };
    }
    let before = |index: usize| index.checked_sub(1).map_or(0, |last| way.bytes[last].1);
    let row = |(index, &(byte, after)): (usize, &(u8, u16))| {
        html! {
            <li key={index}>
                <details>
                    <summary>
                        <code class="byte">{ byte_label(byte) }</code>
                        <code>{ format!("0x{byte:02X}") }</code>
                        <code>{ format!("-> 0x{after:04X}") }</code>
                    </summary>
                    { by_bits(before(index), byte) }
                </details>
            </li>
        }
    };
    let rest = way.bytes.len().saturating_sub(BYTES_MAX);
    html! {
        <details class="bytes">
            <summary>{ t!("Byte by byte") }</summary>
            <p class="hint">
                { t!("The register starts at 0. Each byte is XORed into its left half. Then it is \
                      shifted left eight times. Each time a 1 falls out, {polynomial} is XORed \
                      into it. Open a byte to see its bits.", polynomial = polynomial()) }
            </p>
            <ol>{ for way.bytes.iter().take(BYTES_MAX).enumerate().map(row) }</ol>
            if rest > 0 {
                <p class="hint">{ tn!(rest, "and {count} more byte", "and {count} more bytes") }</p>
            }
        </details>
    }
}

fn polynomial() -> String {
    format!("0x{POLYNOMIAL:04X}")
}

fn by_bits(register: u16, byte: u8) -> Html {
    let steps = shifts(register, byte);
    let row = |index: usize| {
        let step = steps[index];
        let what = match index {
            0 => t!("byte XORed in"),
            _ if steps[index - 1] & 0x8000 == 0 => t!("shifted"),
            _ => t!("shifted, XOR {polynomial}", polynomial = polynomial()),
        };
        let bits = format!("{step:016b}");
        html! {
            <tr key={index}>
                <td><code>{ &bits[..8] }{ " " }{ &bits[8..] }</code></td>
                <td>{ what }</td>
            </tr>
        }
    };
    html! { <table class="bits"><tbody>{ for (0..steps.len()).map(row) }</tbody></table> }
}

/// Formats a byte as its ASCII character, or as a dot if it is not printable.
fn byte_label(byte: u8) -> String {
    match byte {
        b' ' => t!("space"),
        0x21..=0x7E => char::from(byte).to_string(),
        _ => "\u{b7}".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_what_was_typed_unless_it_stands_in_quotes() {
        assert_eq!(key_of("two words"), b"two words");
        assert_eq!(key_of("\"a\\x00b\""), b"a\0b");
        assert_eq!(key_of("\"open"), b"\"open");
        assert_eq!(key_of("\""), b"\"");
        assert_eq!(
            (byte_label(b'a'), byte_label(b' '), byte_label(0)),
            ("a".into(), "space".into(), "\u{b7}".into())
        );
    }
}
