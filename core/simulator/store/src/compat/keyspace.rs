//! A deprecated `Keyspace` method that needs access to private fields.

use super::Keyspace;
use crate::Value;

#[doc(hidden)]
impl Keyspace {
    /// Changes made through the reference are not counted in the memory usage.
    #[deprecated(note = "use `Keyspace::update`")]
    pub fn get_mut(&mut self, key: &[u8]) -> Option<&mut Value> {
        self.entries.get_mut(key).map(|entry| &mut entry.value)
    }
}
