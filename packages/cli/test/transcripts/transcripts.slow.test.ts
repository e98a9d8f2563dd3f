import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { execa } from "execa";
import { it, type TestContext } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { bin, environment } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";
import { here, names, withoutDurations, withoutTableTimes } from "./transcripts.ts";

/**
 * Each text file beside this one is the transcript of a terminal: the lines that begin with `$` are
 * commands or comments, and what follows is their output. `npm run samples` writes the output
 * again, or that of a new command, and then the samples in the manual.
 *
 * - `cd` and `export` apply to the commands after them. REPOSITORY is the root of this repository.
 * - `$ #= TEMPLATE` writes the command on the line below it. Each `{PATTERN}` in it stands for the
 *   pattern's group in the latest output that matches: `{next: +(.*)}` follows a report's advice.
 * - A transcript named `go-*` begins with `go version`, and is skipped with any other Go, where a
 *   seed gives a different run. To move it to another version, edit that line of output.
 */
const commands = newDirectory();
symlinkSync(bin, join(commands, "raft-stress"));

const env = {
  ...environment,
  RAFT_STRESS_EXPLAIN_BUDGET: "0.001ms",
  RAFT_STRESS_PROGRESS: "none",
  REPOSITORY: fileOf("."),
  PATH: `${commands}${delimiter}${process.env.PATH}`,
};

/** Executes a line in a shell. Returns what it prints, without what differs between machines. */
async function outputOf(line: string, cwd: string): Promise<string> {
  const { all, exitCode } = await execa("sh", ["-c", line], { cwd, env, all: true, reject: false });
  const text = withoutDurations(all)
    .replaceAll(cwd, "/project")
    .replaceAll(fileOf("."), "/repository")
    .replaceAll(/^(versions|directory|code hash|source hash|real milliseconds): .*/gm, "$1: #")
    .replaceAll(/^ {2}load: .*\n(?: {12}.*\n)?/gm, "")
    // These count the last messages of real servers, and have differed by one between machines.
    // go-repeats.slow.test.ts compares them.
    .replaceAll(/^Checks of each invariant.*/gm, (counts) => counts.replaceAll(/\d+(,\d+)*/g, "#"))
    // Whether a step is slow enough to be announced depends on the machine and its caches.
    .replaceAll(/^raft-stress: (.* \.\.\.|this includes the standard library, .*)\n/gm, "");
  const shown = line.includes("--exec") ? withoutTableTimes(text) : text;
  return `${shown === "" ? "" : `${shown}\n`}${exitCode === 0 ? "" : `exit status ${exitCode}\n`}`;
}

function commandFrom(template: string, outputs: readonly string[]): string {
  return template.replaceAll(/\{(.*?)\}/g, (_, pattern: string) => {
    const found = outputs.map((output) => new RegExp(pattern, "m").exec(output)).findLast(Boolean);
    if (!found) throw new Error(`no output matches ${pattern}:\n${outputs.join("")}`);
    return found[1]!;
  });
}

const isSource = (path: string) => !/(?:node_modules|tsconfig\.json)$/.test(path);

async function compare(name: string, { expect, skip }: TestContext): Promise<void> {
  const recorded = readFileSync(join(here, name), "utf8");
  const cwd = newDirectory();
  if (name.startsWith("go-")) {
    const [version] = /^go version .*\n/m.exec(recorded)!;
    skip((await outputOf("go version", cwd)) !== version, `recorded with ${version.trim()}`);
  }
  // Behind a link, places would have the path of the repository.
  cpSync(fileOf("examples"), join(cwd, "examples"), { recursive: true, filter: isSource });
  symlinkSync(fileOf("packages/cli/test/fixtures"), join(cwd, "fixtures"));
  // Only in a clone do the examples not count as the user's code.
  if (/^(?:readme|built-in|errors|compare)\./.test(name))
    for (const file of ["package.json", "pnpm-workspace.yaml"])
      cpSync(fileOf(file), join(cwd, file));
  const outputs: string[] = [];
  let [transcript, setup, template] = ["", "", ""];
  for (const line of recorded.match(/^\$.*$/gm) ?? []) {
    const command = template ? commandFrom(template, outputs) : line.slice(1).trim();
    template = /^#= (.*)/.exec(command)?.[1] ?? "";
    const output = await outputOf(setup + command, cwd);
    if (/^(?:cd|export) /.test(command)) setup += `${command}\n`;
    outputs.push(output);
    transcript += `${`$ ${command}`.trim()}\n${output}`;
  }
  await expect(transcript).toMatchFileSnapshot(join(here, name));
}

const goNames = names.filter((name) => name.startsWith("go-"));
const otherNames = names.filter((name) => !goNames.includes(name));

it.runIf(has("coreutils")).concurrent.for(otherNames)("%s", compare);
it.runIf(has("coreutils", "linux", "go")).concurrent.for(goNames)("%s", compare);
