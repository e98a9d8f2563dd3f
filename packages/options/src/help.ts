// The texts of -h and --help.
import { choicesOf, type OptionSpec, summaryOf } from "./spec.ts";
import { flagsOf, longName, type OptionName, optionGroups, optionTable } from "./table.ts";

const introduction = `Usage: raft-stress [TEST...] [options]

Runs tests many times in simulated time, and explains their failures.
TEST is a name, a part such as 3A, a pattern, or Go packages such as ./...`;

/** What -h prints. It fits a terminal of 80 by 24 characters, with the prompt after it. */
export const shortHelp = `${introduction}

What to test (default: the Go tests or the Raft in the current project):
  --go DIR      a Go lab, server or package; accepts ./... and go test flags
  --raft FILE   a Raft in TypeScript; raft-stress init writes a skeleton
  --exec CMD    any command that passes with exit status 0

  -n N          runs of each test (default: 10)
  -p N          parallel runs (default: all processors in a terminal, else 1)
  -r            adversarial scheduling; with --go, also the race detector
  -x            stop a test after its first failure
  -o DIR        where to save the logs of failures
  --seed S      repeat the same runs
  --watch       run again when your code changes

Example: raft-stress --go src/raft1 3A 3B -n 50 -p 4

Commands: list replay report logs init history bisect compare merge accept
  serve worker completion help
--help lists all options, help COMMAND describes one, and help has the manual.
`;

/** The exit statuses, for --help and docs/reference/options.md. */
export const exitStatuses = [
  ["0", "at least one test ran, all work was done, and any failures are accepted"],
  ["1", "a run failed"],
  ["2", "usage error"],
  ["3", "the implementation or command cannot be loaded, compiled or started"],
  ["4", "no test matched"],
  ["5", "inconclusive: an unfinished test, a check that was off, or too few runs"],
  ["6", "--history or compare: a new cause, or a higher failure rate"],
  ["70", "a bug in raft-stress"],
  ["74", "incomplete: tests or runs were left out, or a file could not be written"],
  ["130", "interrupted (143 after SIGTERM)"],
] as const;

const examples = [
  ["TestBackup2B -n 50 -p 4", "one test, 50 runs, 4 at a time"],
  ["--go src/raft1 3B -n 50 -r", "a Go lab, with the race detector"],
  ["3X -n 100", "faults that the lab never causes"],
  ["./... -short -count=50", "all Go packages, with go test flags"],
  ["--go . TestCluster -n 20", "real Go servers, with faults"],
  ["--raft my-raft.ts 2A --watch", "a Raft in TypeScript"],
  ["--exec 'cargo test' -n 50", "any test command"],
  ["2C -l --for 8h", "as many runs as fit into 8 hours"],
] as const;

type Row = readonly [name: string, summary: string];

/** Returns what --help prints. Each command and each option has one line of at most 80 columns. */
export function longHelp(commands: readonly Row[]): string {
  const section = (heading: string, rows: readonly Row[], column: number) =>
    [`${heading}:`, ...rows.map(([name, text]) => `  ${name.padEnd(column)}${text}`)].join("\n");
  const groups = Object.entries(optionGroups).map(([heading, options]) =>
    section(heading, (Object.keys(options) as OptionName[]).flatMap(optionRows), 25),
  );
  const commandLines = examples.map(([words, text]): Row => [`raft-stress ${words}`, text]);
  return `${[
    introduction,
    section("Commands", commands, 12),
    section("Examples", commandLines, 42),
    "`raft-stress help --OPTION` has an option's default and details. -V: version.",
    ...groups,
    section("Exit status", exitStatuses, 4),
  ].join("\n\n")}\n`;
}

function optionRows(name: OptionName): readonly Row[] {
  const spec: OptionSpec<unknown, unknown> = optionTable[name];
  const flags = flagsOf(name).replace(/<(.*)>/, choicesOf(spec) ? "MODE" : "$1");
  const own: Row = [flags, summaryOf(spec.description)];
  if (spec.oppositeLetter === undefined) return [own];
  return [own, [`-${spec.oppositeLetter}, --no-${longName(name)}`, `Turn --${longName(name)} off`]];
}
