//! A connection to a node: a plain one, or one with TLS.
//!
//! TLS is left to redis-cli, which whoever runs such a cluster has: each question is a run of it.

use std::path::PathBuf;
use std::process::Command;

use clap::{Args, ValueHint};
use hashslot::live::{Connection, Endpoint, Login, Trouble, connect, look_up};
use hashslot_core::data::Reply;
use serde_json::Value;

/// How to speak with nodes that want TLS.
#[derive(Clone, Debug, Args)]
pub struct Tls {
    /// Use TLS; needs the program redis-cli, version 7.0 or newer
    #[arg(long)]
    tls: bool,
    /// The certificate of the authority that has signed those of the nodes
    #[arg(long, value_name = "FILE", requires = "tls", value_hint = ValueHint::FilePath)]
    cacert: Option<PathBuf>,
    /// Your own certificate
    #[arg(long, value_name = "FILE", requires = "tls", value_hint = ValueHint::FilePath)]
    cert: Option<PathBuf>,
    /// The key of your own certificate
    #[arg(long, value_name = "FILE", requires = "tls", value_hint = ValueHint::FilePath)]
    key: Option<PathBuf>,
}

/// A connection to one node.
pub struct Line {
    /// `HOST:PORT`
    pub address: String,
    way: Way,
}

enum Way {
    Plain(Box<Connection>),
    /// The arguments before the question, and the password.
    Tls {
        args: Vec<String>,
        password: Option<String>,
    },
}

impl Line {
    pub fn open(to: &Endpoint, login: Option<&Login>, tls: &Tls) -> Result<Line, Trouble> {
        let address = format!("{}:{}", to.host, to.port);
        if !tls.tls {
            let place = look_up(&to.host, to.port).map_err(|error| {
                Trouble::new(format!("{address} is not known here: {error}; write HOST:PORT"))
            })?;
            return Ok(Line { address, way: Way::Plain(Box::new(connect(place, login)?)) });
        }
        let mut args = vec!["-h".to_owned(), to.host.clone(), "-p".to_owned(), to.port.to_string()];
        args.extend(["--json", "--no-auth-warning", "--tls"].map(str::to_owned));
        for (name, file) in [("--cacert", &tls.cacert), ("--cert", &tls.cert), ("--key", &tls.key)]
        {
            if let Some(file) = file {
                args.extend([name.to_owned(), file.display().to_string()]);
            }
        }
        let words = login.map(Login::words).unwrap_or_default();
        if let [_, user, _] = words[..] {
            args.extend(["--user".to_owned(), user.to_owned()]);
        }
        let password = words.last().map(|&word| word.to_owned());
        Ok(Line { address, way: Way::Tls { args, password } })
    }

    /// Asks; an error is one that says what to do.
    pub fn say(&mut self, words: &[&str]) -> Result<Reply, Trouble> {
        let address = &self.address;
        match &mut self.way {
            Way::Plain(connection) => connection.say(words).map_err(|error| {
                Trouble::new(format!(
                    "{address} does not answer: {error}; if it wants TLS, add --tls"
                ))
            }),
            Way::Tls { args, password } => {
                let mut command = Command::new("redis-cli");
                if let Some(password) = password {
                    command.env("REDISCLI_AUTH", password);
                }
                let output = command.args(args).args(words).output().map_err(|error| {
                    Trouble::new(format!(
                        "redis-cli cannot be started: {error}; --tls needs it (on Debian: \
                         redis-tools)"
                    ))
                })?;
                let (said, wrong) = (output.stdout, String::from_utf8_lossy(&output.stderr));
                let said = String::from_utf8_lossy(&said);
                if let Some(error) = said.trim().strip_prefix("error:") {
                    return Ok(Reply::error(error.trim_matches('"').to_owned()));
                }
                match serde_json::from_str(said.trim()) {
                    Ok(value) => Ok(read(value)),
                    // A text with lines of its own, such as that of INFO, comes as it is.
                    Err(_) if output.status.success() && !said.is_empty() => {
                        Ok(Reply::bulk(said.into_owned()))
                    }
                    Err(_) => Err(Trouble::new(format!(
                        "{address} cannot be asked with TLS: {}; check the port and --cacert",
                        wrong.trim()
                    ))),
                }
            }
        }
    }

    /// Asks for a text.
    pub fn text(&mut self, words: &[&str]) -> Result<String, Trouble> {
        match self.say(words)? {
            Reply::Bulk(text) | Reply::Verbatim { text, .. } => {
                Ok(String::from_utf8_lossy(&text).into_owned())
            }
            Reply::Simple(text) => Ok(text.into_owned()),
            other => Err(self.refused(words, &other)),
        }
    }

    /// Asks for a list of texts; those of a table follow one another.
    pub fn list(&mut self, words: &[&str]) -> Result<Vec<String>, Trouble> {
        let text = |reply: Reply| match reply {
            Reply::Bulk(text) => String::from_utf8_lossy(&text).into_owned(),
            _ => String::new(),
        };
        match self.say(words)? {
            Reply::Array(parts) => Ok(parts.into_iter().map(text).collect()),
            Reply::Map(pairs) => {
                Ok(pairs.into_iter().flat_map(|(name, value)| [text(name), text(value)]).collect())
            }
            other => Err(self.refused(words, &other)),
        }
    }

    fn refused(&self, words: &[&str], reply: &Reply) -> Trouble {
        let (address, asked) = (&self.address, words.join(" "));
        match reply {
            Reply::Error(error) => Trouble::new(format!(
                "{address} does not answer {asked}: {error}; log in as a user who may read the \
                 settings: set HASHSLOT_USER and HASHSLOT_PASSWORD"
            )),
            _ => Trouble::new(format!("{address} is not a Redis server: name a node of a cluster")),
        }
    }
}

/// A reply as redis-cli writes it in JSON.
fn read(value: Value) -> Reply {
    match value {
        Value::String(text) => Reply::bulk(text),
        Value::Array(parts) => Reply::Array(parts.into_iter().map(read).collect()),
        Value::Object(pairs) => Reply::Map(
            pairs.into_iter().map(|(key, value)| (Reply::bulk(key), read(value))).collect(),
        ),
        Value::Number(number) => Reply::Integer(number.as_i64().unwrap_or(0)),
        Value::Bool(is_true) => Reply::Boolean(is_true),
        Value::Null => Reply::Null,
    }
}
