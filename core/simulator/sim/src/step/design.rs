//! The names of designs, as the step `design` and the key `design:` take them.

use hashslot_base::{TextError, nearest};
use hashslot_node::{Design, Designs};

use super::scan::Scan;
use super::{Line, Step};

/// Parses names of designs, or `redis`, separated by spaces or commas.
///
/// # Errors
///
/// If there is no name or an unknown one. The help lists the choices.
pub fn parse_designs(text: &str) -> Result<Designs, TextError> {
    scan_designs(&mut Scan::new(text, "design: NAME")?)
}

pub(super) fn parse(scan: &mut Scan) -> Result<Line, TextError> {
    scan_designs(scan).map(|designs| Line::Step(Step::Design(designs)))
}

fn scan_designs(scan: &mut Scan) -> Result<Designs, TextError> {
    scan.separate(&[","]);
    if scan.eat(Designs::REDIS_NAME) {
        return scan.finish().map(|()| Designs::REDIS);
    }
    if scan.is_at_end() {
        return Err(scan.error_at_last("the name of a design is missing", choices("")));
    }

    let mut designs = Vec::new();
    while !scan.is_at_end() {
        let name = scan.text("a design")?;
        let unknown = || scan.error_at_last(format!("there is no design `{name}`"), choices(&name));
        let design = Design::named(&name).ok_or_else(unknown)?;
        if let Some(rival) = design.rival().filter(|rival| designs.contains(rival)) {
            let message = format!("`{name}` and `{}` replace the same rule", rival.name());
            return Err(scan.error_at_last(message, "keep one of them"));
        }

        designs.push(design);
        scan.eat(",");
    }
    Ok(designs.into_iter().collect())
}

fn choices(typed: &str) -> String {
    let names = Design::ALL.map(|(name, _)| name);
    let guess = nearest(typed, names).map(|near| format!("did you mean `{near}`?\n"));
    format!("{}write `redis`, or some of: {}", guess.unwrap_or_default(), names.join(", "))
}
