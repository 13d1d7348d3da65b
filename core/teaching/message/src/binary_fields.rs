//! Struct fields that are serialized in binary formats, and omitted from JSON.
//!
//! The web app receives messages through postcard, between two ends of the same build. JSON is a
//! stable interface, so it has only their English text. Serde's `skip_serializing_if` cannot make
//! that distinction, because it does not see the format.

/// Implements `Serialize` and `Deserialize` for a struct whose listed fields only binary formats
/// carry. After deserializing JSON, these fields have their default values.
///
/// The struct must derive both traits with `#[serde(remote = "Self")]`, and mark each listed field
/// `#[serde(skip)]`. The derived code then handles all other fields.
#[macro_export]
macro_rules! binary_fields {
    ($name:ident: $($field:ident),+) => {
        const _: () = {
            use ::serde::{Deserialize, Deserializer, Serialize, Serializer};

            /// Selects the derived code, which `remote` turns into inherent functions.
            struct Derived<T>(T);

            impl Serialize for Derived<&$name> {
                fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                    $name::serialize(self.0, serializer)
                }
            }

            impl<'de> Deserialize<'de> for Derived<$name> {
                fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                    $name::deserialize(deserializer).map(Derived)
                }
            }

            impl Serialize for $name {
                fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                    match serializer.is_human_readable() {
                        true => Derived(self).serialize(serializer),
                        false => (Derived(self), $(&self.$field),+).serialize(serializer),
                    }
                }
            }

            impl<'de> Deserialize<'de> for $name {
                fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                    if deserializer.is_human_readable() {
                        return $name::deserialize(deserializer);
                    }
                    let (Derived::<$name>(rest), $($field),+) =
                        Deserialize::deserialize(deserializer)?;
                    Ok($name { $($field,)+ ..rest })
                }
            }
        };
    };
}
