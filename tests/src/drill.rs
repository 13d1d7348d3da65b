//! Runs `hashslot drill`, and reads its report and the output of the program.

use std::process::{Command, Stdio};
use std::{fs, io};

use serde::Deserialize;
use tempfile::TempDir;

use crate::binary;

#[derive(Debug, Deserialize)]
pub struct Drill {
    pub situations: Vec<Outcome>,
    #[serde(skip)]
    pub exit_code: Option<i32>,
    /// Holds the saved runs.
    #[serde(skip)]
    folder: Option<TempDir>,
}

#[derive(Debug, Deserialize)]
pub struct Outcome {
    pub name: String,
    pub title: String,
    pub verdict: String,
    pub cluster_ms: Option<u64>,
    pub stayed_out_ms: Option<u64>,
    pub lost: u64,
    pub unknown: u64,
    pub done_twice: u64,
    pub findings: Vec<Finding>,
    pub problem: Option<Problem>,
    pub session: Option<String>,
}

#[derive(Debug, Deserialize)]
pub struct Finding {
    pub kind: String,
    pub count: u64,
}

#[derive(Debug, Deserialize)]
pub struct Problem {
    pub kind: String,
    pub message: String,
    pub output: Vec<String>,
}

impl Drill {
    pub fn run(options: &[&str], program: &Command) -> io::Result<Drill> {
        let folder = tempfile::tempdir()?;
        let output = Command::new(binary())
            .args(["drill", "--json", "--out"])
            .arg(folder.path())
            .args(options)
            .arg("--")
            .arg(program.get_program())
            .args(program.get_args())
            .envs(program.get_envs().filter_map(|(name, value)| Some((name, value?))))
            .stdin(Stdio::null())
            .output()?;
        let report: Drill = serde_json::from_slice(&output.stdout).map_err(|error| {
            io::Error::other(format!("{error}: {}", String::from_utf8_lossy(&output.stderr)))
        })?;
        Ok(Drill { exit_code: output.status.code(), folder: Some(folder), ..report })
    }

    /// What the program printed in one situation.
    pub fn log(&self, outcome: &Outcome) -> io::Result<String> {
        let folder = self.folder.as_ref().ok_or(io::ErrorKind::NotFound)?;
        fs::read_to_string(folder.path().join(&outcome.name).with_extension("log"))
    }
}
