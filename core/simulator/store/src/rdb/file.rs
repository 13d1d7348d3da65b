//! Writes the keyspace as an RDB file that a real server can load.
//!
//! The rule (Redis 7.0, `rdb.c: rdbSaveRio, rdbSaveInfoAuxFields, rdbSaveDb, rdbSaveKeyValuePair`):
//! the magic string and RDB version; the AUX fields; the function libraries; the database index,
//! its number of keys and its number of keys with a TTL; for each key its expiry, if any, type,
//! name and value; the EOF marker; and a CRC64 of everything before it. Strings are encoded as in
//! DUMP. How we differ: keys are written in keyspace order, not in the order of Redis's hash table.

use bytes::Bytes;

use crate::Keyspace;
use crate::rdb::{CRC, encode_len, encode_string};

const HEAD: &[u8] = b"REDIS0010";
const AUX: u8 = 250;
const SIZES: u8 = 251;
const EXPIRY_MS: u8 = 252;
const DATABASE: u8 = 254;
const END: u8 = 255;

/// An AUX field of an RDB file: its name and value.
pub type Aux = (&'static str, String);

/// Serializes `keyspace` as an RDB file with the given AUX fields.
pub fn rdb_file(keyspace: &Keyspace, aux: &[Aux]) -> Bytes {
    let mut bytes = HEAD.to_vec();
    for (name, value) in aux {
        bytes.push(AUX);
        encode_string(name.as_bytes(), &mut bytes);
        encode_string(value.as_bytes(), &mut bytes);
    }
    keyspace.libraries().save(&mut bytes);
    if !keyspace.is_empty() {
        bytes.extend([DATABASE, 0, SIZES]);
        encode_len(keyspace.len(), &mut bytes);
        encode_len(keyspace.expiring_len(), &mut bytes);
    }
    for (key, value, expiry) in keyspace.iter() {
        if let Some(expiry) = expiry {
            bytes.push(EXPIRY_MS);
            bytes.extend(expiry.millis().to_le_bytes());
        }
        bytes.push(value.rdb_type());
        encode_string(key, &mut bytes);
        value.save(&mut bytes);
    }
    bytes.push(END);
    bytes.extend(CRC.checksum(&bytes).to_le_bytes());
    bytes.into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Expiry, Value};

    #[test]
    fn a_snapshot_has_everything_in_its_place() {
        let mut keyspace = Keyspace::new();
        let empty = rdb_file(&keyspace, &[("redis-bits", "64".to_owned())]);
        assert_eq!(&empty[..24], b"REDIS0010\xfa\x0aredis-bits\xc0\x40\xff");
        keyspace.insert(Bytes::from("k"), Value::String(Bytes::from("v")));
        keyspace.insert(Bytes::from("7"), Value::String(Bytes::from("300")));
        keyspace.set_expiry(b"k", Some(Expiry::from_millis(258)));
        let file = rdb_file(&keyspace, &[]);
        let (body, checksum) = file.split_at(file.len() - 8);
        let expected = b"REDIS0010\xfe\x00\xfb\x02\x01\
            \x00\xc0\x07\xc1\x2c\x01\
            \xfc\x02\x01\x00\x00\x00\x00\x00\x00\x00\x01k\x01v\xff";
        assert_eq!(body, expected);
        assert_eq!(checksum, CRC.checksum(body).to_le_bytes());
    }
}
