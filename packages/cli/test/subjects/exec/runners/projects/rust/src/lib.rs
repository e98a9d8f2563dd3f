#![cfg(test)]
use std::{env, fs, process};

const _: () = assert!(option_env!("BROKEN").is_none(), "no configuration");

fn is_first_attempt() -> bool {
    fs::create_dir(env::temp_dir().join("attempted")).is_ok()
}

fn abort(message: &str) {
    eprintln!("{message}");
    process::abort();
}

#[test]
fn elects() {}

#[test]
fn replicates() {
    match env::var("FAULT").unwrap_or_default().as_str() {
        "slow" => {
            // Tests of crash recovery start their own binary, and print what it has printed.
            let mut child = process::Command::new(env::current_exe().unwrap());
            let output = child.args(["--ignored", "snapshots"]).output().unwrap();
            println!("{}", String::from_utf8_lossy(&output.stdout));
            panic!("no leader yet");
        }
        "crash" => abort("the log is corrupt"),
        fault => assert!(fault != "lost" && !(fault == "flaky" && is_first_attempt()), "entry lost"),
    }
}

#[test]
#[ignore]
fn snapshots() {}
