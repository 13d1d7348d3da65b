//! Benchmarks and their performance goals.
//!
//! A measurement has a name, a value, a unit and a goal. `make bench` prints them as a table and
//! writes them to `target/bench.json`, so that two versions can be compared.
//!
//! A missed goal is reported but is not an error; being unable to measure is.

#[cfg(unix)]
mod age;
mod class;
#[cfg(unix)]
mod clients;
mod doctor;
mod download_size;
mod external_client;
mod first_visit;
mod forming;
mod front;
#[cfg(unix)]
mod groups;
mod memory;
mod playback;
mod requests;
mod sandbox;
mod scale;
mod shop;
mod site;
mod studies;
mod survival;
#[cfg(unix)]
mod watch;
mod why;
mod worker;
mod world;

use std::fmt;
use std::fs;
use std::io;

use serde::Serialize;

use crate::browser::CliServer;
use crate::root;

/// The bound that a measured value should meet.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Goal {
    AtLeast(f64),
    Under(f64),
}

impl Goal {
    fn is_met_by(self, value: f64) -> bool {
        match self {
            Goal::AtLeast(least) => value >= least,
            Goal::Under(limit) => value < limit,
        }
    }

    /// The absolute distance of `value` from the bound.
    fn distance(self, value: f64) -> f64 {
        match self {
            Goal::AtLeast(limit) | Goal::Under(limit) => (value - limit).abs(),
        }
    }
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Goal::AtLeast(least) => write!(f, ">= {least}"),
            Goal::Under(limit) => write!(f, "< {limit}"),
        }
    }
}

/// One benchmark result with its goal.
#[derive(Clone, Debug, Serialize)]
pub struct Measurement {
    name: String,
    value: f64,
    unit: &'static str,
    goal: String,
    met: bool,
    #[serde(skip)]
    verdict: String,
}

impl Measurement {
    pub fn new(name: impl Into<String>, value: f64, unit: &'static str, goal: Goal) -> Measurement {
        let met = goal.is_met_by(value);
        let verdict = match met {
            true => "ok".to_owned(),
            false => format!("missed by {:.1} {unit}", goal.distance(value)),
        };
        Measurement { name: name.into(), value, unit, goal: goal.to_string(), met, verdict }
    }
}

fn measure_native() -> Vec<Measurement> {
    let mut measures = scale::measure();
    measures.extend(world::measure());
    measures.extend(external_client::measure());
    measures
}

fn report(measures: &[Measurement]) -> io::Result<()> {
    print_table(measures);
    let json = serde_json::to_string_pretty(measures)?;
    fs::write(root().join("target/bench.json"), json + "\n")
}

/// The benchmark parts that can be selected, as in `make bench PARTS="core groups"`.
const PARTS: [&str; 15] = [
    "watch", "requests", "core", "doctor", "site", "class", "age", "clients", "groups", "page",
    "worker", "studies", "shop", "why", "front",
];

/// Runs the given parts, or all if none is given, and prints the table. Only a full run is written
/// to `target/bench.json`.
pub async fn run(parts: &[String]) -> io::Result<()> {
    if let Some(part) = parts.iter().find(|part| !PARTS.contains(&part.as_str())) {
        let message = format!("there is no part `{part}`; the parts are: {}", PARTS.join(", "));
        return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
    }
    let mut measures = Vec::new();
    let mut incomplete = Vec::new();
    for part in PARTS {
        if !parts.is_empty() && !parts.iter().any(|wanted| wanted == part) {
            continue;
        }
        println!("Measuring the part `{part}` ...");
        match part {
            "site" => measures.extend(site::measure()),
            "core" => measures.extend(measure_native()),
            "requests" => measures.extend(requests::measure()),
            "doctor" => measures.extend(doctor::measure()),
            "class" => measures.extend(class::measure()),
            #[cfg(unix)]
            "age" => measures.extend(age::measure()?),
            #[cfg(unix)]
            "clients" => measures.extend(clients::measure()?),
            #[cfg(unix)]
            "groups" => measures.extend(groups::measure()?),
            #[cfg(unix)]
            "watch" => measures.extend(watch::measure()),
            "studies" => measures.extend(studies::measure().await?),
            "why" => measures.extend(why::measure().await),
            "worker" => measures.extend(worker::measure().await),
            "shop" => match shop::measure().await {
                Some(found) => measures.extend(found),
                None => incomplete.push(part),
            },
            "front" => match front::measure().await {
                Some(found) => measures.extend(found),
                None => incomplete.push(part),
            },
            "page" => {
                if measure_page(&mut measures).await?.is_none() {
                    incomplete.push(part);
                }
            }
            _ => println!("It needs a system like Linux."),
        }
    }
    match parts {
        [] => report(&measures)?,
        _ => print_table(&measures),
    }

    if incomplete.is_empty() {
        return Ok(());
    }
    let names = incomplete.join(", ");
    Err(io::Error::other(format!("could not measure {names}: run .ci/setup test; make site")))
}

/// Appends the browser benchmarks to `measures`; `None` if no browser is available.
async fn measure_page(measures: &mut Vec<Measurement>) -> io::Result<Option<()>> {
    let server = CliServer::start();
    measures.push(download_size::measure(&server)?);
    let Some(soon) = first_visit::measure(&server).await else { return Ok(None) };
    measures.extend(soon);
    measures.extend(forming::measure(&server).await);
    let Some(play) = playback::measure(&server).await else { return Ok(None) };
    measures.extend(play);
    measures.extend(sandbox::measure(&server).await.into_iter().flatten());
    measures.extend(survival::measure(&server).await.into_iter().flatten());
    Ok(Some(()))
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn print_table(measures: &[Measurement]) {
    println!("{:<48} {:>12} {:<6} {:>10}  verdict", "measure", "value", "unit", "goal");
    for Measurement { name, value, unit, goal, verdict, .. } in measures {
        println!("{name:<48} {value:>12.1} {unit:<6} {goal:>10}  {verdict}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_measure_knows_whether_its_goal_is_met() {
        assert!(Measurement::new("speed", 5000.0, "x", Goal::AtLeast(5000.0)).met);
        let heavy = Measurement::new("size", 612.0, "KB", Goal::Under(600.0));
        assert_eq!((heavy.met, heavy.verdict.as_str()), (false, "missed by 12.0 KB"));
        assert!(!Measurement::new("size", 600.0, "KB", Goal::Under(600.0)).met);
    }
}
