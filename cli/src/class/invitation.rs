//! The address of a class for students, and its QR code.

use std::net::SocketAddr;

use hashslot_core::lab::class::Invitation;
use qrcodegen::{QrCode, QrCodeEcc};

use crate::failure::Failure;
use crate::serve::{self, listen};

/// The light border that a scanner needs, in modules.
const QUIET_ZONE: i32 = 4;

/// Builds the invitation for a server that listens on `bound`. `host` replaces its IP address.
pub fn new(bound: SocketAddr, host: Option<&str>, code: &str) -> Result<Invitation, Failure> {
    let public = listen::lan_address(bound).unwrap_or_else(|| serve::reachable(bound));
    let address = host.map_or(public.to_string(), |host| format!("{host}:{}", bound.port()));
    let qr = QrCode::encode_text(&format!("http://{address}/?code={code}"), QrCodeEcc::Medium)
        .map_err(|_| Failure::usage("--allow-host is too long for a hostname"))?;
    Ok(Invitation {
        address,
        code: code.to_owned(),
        is_loopback: bound.ip().is_loopback(),
        qr_path: path(&qr),
        qr_size: (qr.size() + 2 * QUIET_ZONE).unsigned_abs(),
    })
}

/// SVG path data with a unit square for each dark module.
fn path(qr: &QrCode) -> String {
    let modules = (0..qr.size()).flat_map(|y| (0..qr.size()).map(move |x| (x, y)));
    let dark = modules.filter(|&(x, y)| qr.get_module(x, y));
    dark.map(|(x, y)| format!("M{} {}h1v1h-1z", x + QUIET_ZONE, y + QUIET_ZONE)).collect()
}
