// Judges the recorded runs of real test runners as `--exec` judges a live one.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { setCheckouts } from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { junitReader } from "../../../../../exec/src/junit/xml.ts";
import { judgeEnded } from "../../../../../exec/test/judged.ts";
import type { Judgement } from "../../../../../processes/src/target.ts";
import { FailureAcceptance } from "../../../../../runner/src/results/accepted/acceptance.ts";
import { withFailuresOf } from "../../../../../runner/src/results/accepted/add-entries.ts";
import { KnownCauses } from "../../../../../runner/src/results/accepted/known-causes.ts";
import { failingCode } from "../../../../../runner/src/results/fingerprint/anchor.ts";
import { Project } from "../../../../../runner/src/results/fingerprint/project.ts";
import { count, emptyTally, hasFailed, rowsOf } from "../../../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../../../runner/test/support/tests.ts";
import {
  project as directoryWith,
  newDirectory,
} from "../../../../../system/test/support/project.ts";
import { recipes } from "./recipes.mjs";

interface Recording {
  readonly exitCode?: number;
  readonly signal?: string;
  readonly output: readonly string[];
  readonly reports: Readonly<Record<string, readonly string[]>>;
}

const here = fileURLToPath(new URL(".", import.meta.url));
/** `.ci/versions runners` sets the variable to a directory with new recordings. */
const directory = process.env.RUNNER_RECORDINGS ?? join(here, "recordings");
const readJunit = await junitReader();

export function recordingsOf(runner: string) {
  const recipe = recipes[runner]!;
  const root = newDirectory();
  cpSync(join(here, "projects", recipe.project), root, { recursive: true });
  return readRecordings(join(directory, `${runner}.json`), root, recipe.command);
}

/** These recordings contain their own sources and command. */
export function unknownRecordingsOf(runner: string) {
  const file = join(here, "recordings", "unknown", `${runner}.json`);
  const { sources, command } = JSON.parse(readFileSync(file, "utf8"));
  return readRecordings(file, directoryWith(sources), command);
}

function readRecordings(file: string, root: string, commandLine: string) {
  const project = new Project(root);
  const runs: Readonly<Record<string, Recording>> = JSON.parse(readFileSync(file, "utf8")).runs;
  const restored = (lines: readonly string[]) =>
    lines.join("\n").replaceAll("/PROJECT", root.replaceAll("\\", "/"));

  const judged = new Map<string, Judgement>();
  function judge(scenario: string, failOnFlaky = false): Judgement {
    const key = `${scenario} ${failOnFlaky}`;
    if (!judged.has(key)) judged.set(key, judgeAnew(scenario, failOnFlaky));
    return judged.get(key)!;
  }

  function judgeAnew(scenario: string, failOnFlaky: boolean) {
    const { exitCode, signal, output: lines, reports } = runs[scenario]!;
    const output = restored(lines);
    setCheckouts([root]);
    const files = Object.entries(reports).map(([name, xml]) => [name || "a.xml", restored(xml)]);
    const junit = commandLine.includes("{junit}")
      ? readJunit(directoryWith(Object.fromEntries(files)))
      : undefined;
    return judgeEnded({ exitCode, signal, timedOut: false, output, junit, failOnFlaky }, project);
  }

  /** Counts one run as a command does, with these accepted failures. */
  function command(scenario: string, entries: readonly AcceptedFailure[] = []) {
    const test = testInfo("run", "", "exec");
    const acceptance = new FailureAcceptance("file", entries);
    const known = new KnownCauses([test], acceptance, (_, location) =>
      failingCode(location, (name) => project.find(name)),
    );
    const tally = emptyTally([test]);
    const result = { ...finished({}).result, ...judge(scenario) };
    count(tally, { test: 0, result, log: undefined });
    known.addCode(0, result, tally.tests[0]!);
    acceptance.mark(tally);
    const accept = () => withFailuresOf(entries, rowsOf(tally), "known", () => {});
    return { tally, isRed: hasFailed(tally), accept };
  }

  const outputOf = (scenario: string) => restored(runs[scenario]!.output);
  return { runs, judge, command, outputOf, restored };
}
