import { cpSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { bin, environment, newDirectory } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

/**
 * Each text file beside this one is the transcript of a terminal: the lines that begin with `$` are
 * commands or comments, and what follows is their output. To write the output again, or that of a
 * new command:
 *
 *     npx vitest run packages/cli/test/transcripts -u
 */
const here = fileURLToPath(new URL(".", import.meta.url));

const commands = newDirectory();
symlinkSync(bin, join(commands, "raft-stress"));

const env = {
  ...environment,
  RAFT_STRESS_EXPLAIN_BUDGET: "0.001ms",
  PATH: `${commands}${delimiter}${process.env.PATH}`,
};

/** Executes a line in a shell. Returns what it prints, without what differs between machines. */
async function outputOf(line: string, cwd: string): Promise<string> {
  const { all, exitCode } = await execa("sh", ["-c", line], { cwd, env, all: true, reject: false });
  const text = all
    .replaceAll(cwd, "/project")
    .replaceAll(fileOf("."), "/repository")
    .replaceAll(/^(\d+ runs? in ).*/gm, "$1# s")
    .replaceAll(/^(versions|code hash|real milliseconds): .*/gm, "$1: #")
    .replaceAll(/^ {2}load: .*\n(?: {12}.*\n)?/gm, "");
  const shown = line.includes("--exec") ? text.replaceAll(/\d\.\d\d(?= ± | │$)/gm, "#.##") : text;
  return `${shown === "" ? "" : `${shown}\n`}${exitCode === 0 ? "" : `exit status ${exitCode}\n`}`;
}

const isSource = (path: string) => !/(?:node_modules|tsconfig\.json)$/.test(path);

const names = readdirSync(here).filter((name) => name.endsWith(".txt"));

it.runIf(has("coreutils")).concurrent.for(names)("%s", async (name, { expect }) => {
  const cwd = newDirectory();
  // Behind a link, places would have the path of the repository.
  cpSync(fileOf("examples"), join(cwd, "examples"), { recursive: true, filter: isSource });
  symlinkSync(fileOf("packages/cli/test/fixtures"), join(cwd, "fixtures"));
  const transcript: string[] = [];
  for (const line of readFileSync(join(here, name), "utf8").match(/^\$.*$/gm) ?? []) {
    const command = line.slice(1).trim();
    transcript.push(`${line}\n${command === "" ? "" : await outputOf(command, cwd)}`);
  }
  await expect(transcript.join("")).toMatchFileSnapshot(join(here, name));
});
