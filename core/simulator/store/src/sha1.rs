//! SHA-1 (FIPS 180-4).
//!
//! Used for digests, such as those by which two servers compare their datasets; not for security.

use ::sha1::{Digest, Sha1};

pub(super) const DIGEST_BYTES: usize = 20;

pub(super) fn sha1(text: &[u8]) -> [u8; DIGEST_BYTES] {
    Sha1::digest(text).into()
}

/// Returns the SHA-1 of `text` in lowercase hex.
pub fn sha1_hex(text: &[u8]) -> String {
    hex::encode(sha1(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_gives_the_digests_of_the_standard() {
        assert_eq!(sha1_hex(b""), "da39a3ee5e6b4b0d3255bfef95601890afd80709");
        assert_eq!(sha1_hex(b"abc"), "a9993e364706816aba3e25717850c26c9cd0d89d");
        let long = b"abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq";
        assert_eq!(sha1_hex(long), "84983e441c3bd26ebaae4aa1f95129e5e54670f1");
    }
}
