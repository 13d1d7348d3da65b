//! A minimal wasm-bindgen CLI, with only the options that wasm-pack passes for the web app.

use std::path::PathBuf;

use clap::{Parser, ValueEnum};
use wasm_bindgen_cli_support::Bindgen;

#[derive(Parser)]
#[command(name = "wasm-bindgen", version)]
struct Args {
    /// The module that was compiled
    input: PathBuf,
    #[arg(long)]
    out_dir: PathBuf,
    #[arg(long)]
    out_name: String,
    #[arg(long)]
    target: Target,
    #[arg(long)]
    no_typescript: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum Target {
    Web,
}

fn main() -> anyhow::Result<()> {
    let args = Args::parse();
    let Target::Web = args.target;
    Bindgen::new()
        .web(true)?
        .input_path(&args.input)
        .out_name(&args.out_name)
        .typescript(!args.no_typescript)
        // The names stay: `web/xtask/bind` sorts the functions by them, and then removes them.
        .generate(&args.out_dir)
}
