//! The former names of renamed methods.

use crate::course::Course;
use crate::serve::resp::control::{Control, Snapshot, ThreadEnded};

#[doc(hidden)]
impl Control {
    #[deprecated(note = "renamed to `snapshot`")]
    pub async fn look(&self) -> Result<Snapshot, ThreadEnded> {
        self.snapshot().await
    }
}

#[doc(hidden)]
impl Course {
    #[deprecated(note = "renamed to `built_in`")]
    pub fn of_shelf() -> Course {
        Self::built_in()
    }
}
