//! The `tabraft` program. It serves the page, connects the devices of a room, simulates clusters, and checks histories and the runs of any Raft.

#[macro_use]
mod output;

mod check;
mod page;
mod room;
mod serve;
mod show;
pub mod sim;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Parser, Subcommand};

/// A real Raft cluster made of browser tabs. Without a command, this serves the page.
#[derive(Parser)]
#[command(
    name = "tabraft",
    version,
    propagate_version = true,
    args_conflicts_with_subcommands = true
)]
struct Cli {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    serve: Serve,
}

#[derive(Subcommand)]
enum Command {
    /// Simulate clusters with faults until you press Enter
    Sim(Sim),
    /// Check whether a history is linearizable, or whether the run of a Raft keeps Raft's promises
    ///
    /// Histories are what tabraft's page saves and those of registers as Jepsen writes them, in EDN, JSON or as
    /// history.txt, also compressed. A run is what the nodes of any Raft write about themselves: a JSON object per line,
    /// such as {"id": 1, "state": "leader", "currentTerm": 2}. Ends with status 0 if all is well, 1 if something is wrong,
    /// and 2 if a file can't be read or takes too long to check.
    Check(Check),
    /// Show the run of any Raft in the browser, with what is wrong in it
    Show(Show),
}

#[derive(Args)]
struct Serve {
    /// The port. By default 8080, or another if that is taken
    #[arg(long, allow_negative_numbers = true)]
    port: Option<u16>,
    /// Open the page in the browser
    #[arg(long)]
    open: bool,
    /// Serve the build in this folder, such as target/page, in place of the program's own page
    #[arg(long, value_name = "FOLDER")]
    page: Option<PathBuf>,
    #[command(flatten)]
    room: room::Options,
}

impl Serve {
    fn run(self) -> anyhow::Result<()> {
        if let Some(folder) = self.page {
            page::read_from(folder)?;
        }
        match self.room.share {
            true => room::run(&self.room, self.port, self.open),
            false => serve::run(self.port, self.open, Vec::new()),
        }
    }
}

#[derive(Args)]
struct Sim {
    /// Simulate only this cluster, and write down everything that happens in it
    #[arg(long, allow_negative_numbers = true, conflicts_with = "seeds")]
    seed: Option<u64>,
    /// End after this number of clusters
    #[arg(long, allow_negative_numbers = true, value_parser = clap::value_parser!(u64).range(1..))]
    seeds: Option<u64>,
    /// The seed of the first cluster. The others follow in order
    #[arg(
        long,
        allow_negative_numbers = true,
        default_value_t = 0,
        conflicts_with = "seed"
    )]
    first: u64,
    /// The folder for descriptions of what happened
    #[arg(long, default_value = "tabraft-sim")]
    traces: PathBuf,
}

#[derive(Args)]
struct Check {
    /// The files, folders of Jepsen's store, or - for standard input
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The value with which registers begin, such as 0. By default nil
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    initial: Option<String>,
    /// Draw the operations that contradict each other into this file
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
}

#[derive(Args)]
struct Show {
    /// The run's file, the files of its nodes, or - for the output of a program that still runs
    #[arg(required = true)]
    files: Vec<PathBuf>,
    /// The port. By default 8080, or another if that is taken
    #[arg(long, allow_negative_numbers = true)]
    port: Option<u16>,
    /// Only print the address
    #[arg(long)]
    no_open: bool,
}

pub fn main() -> ExitCode {
    let cli = Cli::parse();
    let ended = match cli.command {
        None => cli.serve.run().map(|()| ExitCode::SUCCESS),
        Some(Command::Show(it)) => {
            show::run(&it.files, it.port, !it.no_open).map(|()| ExitCode::SUCCESS)
        }
        Some(Command::Check(check)) => Ok(check::run(&check::Options {
            files: check.files,
            initial: check.initial,
            svg: check.svg,
        })),
        Some(Command::Sim(sim)) => Ok(sim::run(&sim::Options {
            seed: sim.seed,
            seeds: sim.seeds,
            first: sim.first,
            shows_progress: true,
            traces: sim.traces,
        })),
    };
    ended.unwrap_or_else(|error| {
        eprintln!("tabraft: {error:#}");
        ExitCode::from(2)
    })
}
