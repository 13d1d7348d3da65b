//! The former names in [`crate::lab::class`].

#[deprecated(note = "the server's `Message::Refused` has this text")]
pub const HAND_IN_TOO_LARGE: &str = "Your work has more than 2 MB, which is too large to send. \
    Save it as a file: choose \"Hand in your work\" in the menu.";
