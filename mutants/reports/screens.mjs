// @ts-check
// Runs a mutant through the command, as a user would, and returns what the user sees.
import { execFile } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { replaceOnce } from "../replace-once.mjs";

/** @typedef {import("./mutants.mjs").Mutant} Mutant */
/** @typedef {import("./mutants.mjs").Subject} Subject */

const root = fileURLToPath(new URL("../..", import.meta.url));

/** Without shrinking, which has a time limit, each machine shows the same run. */
const usual = "-n 30 -x -p 1 --seed 1 --no-report --explain-budget 0 -o logs".split(" ");

/**
 * Returns the output of the command in a directory.
 * @param {string} cwd
 * @param {readonly string[]} args
 * @returns {Promise<{ stdout: string, stderr: string, status: number }>}
 */
function command(cwd, args) {
  const program = join(root, "packages/cli/bin/raft-stress.mjs");
  return new Promise((resolve) =>
    execFile(process.execPath, [program, ...args], { cwd, maxBuffer: 2 ** 30 }, (error, ...out) =>
      resolve({ stdout: out[0], stderr: out[1], status: Number(error?.code ?? 0) }),
    ),
  );
}

/**
 * @param {Subject} subject
 * @param {Mutant} mutant
 */
function textsOf({ source }, { name, file, find, replace }) {
  const original = readFileSync(join(root, source, file), "utf8");
  const mistake = (/** @type {number} */ times) => `the text of ${name} occurs ${times} times`;
  return { original, faulty: replaceOnce(original, find, replace, mistake) };
}

/**
 * Writes a mutant to a directory and tests it. Returns its first report; undefined if it passes.
 * @param {Subject} subject
 * @param {Mutant} mutant
 * @param {string} cwd
 */
export async function reportOf(subject, mutant, cwd) {
  const [{ source, options }, { name, tests }] = [subject, mutant];
  cpSync(join(root, source), cwd, { recursive: true });
  writeFileSync(join(cwd, mutant.file), textsOf(subject, mutant).faulty);
  const args = [...options, ...tests, ...usual, "--json", "runs.jsonl"];
  const { stdout, stderr, status } = await command(cwd, args);
  if (status > 1) throw new Error(`${name} ended with status ${status}: ${stdout}${stderr}`);
  return status === 0 ? undefined : stdout.split(/^└.*\n+/m)[1]?.split("\n\n")[0];
}

/**
 * Returns the answer to the `next:` command of a report; empty if it has none.
 * @param {string} report
 * @param {string} cwd
 */
export async function answerTo(report, cwd) {
  const words = /^ {2}next: .* logs (.*)/m.exec(report)?.[1]?.match(/'.*?'|\S+/g);
  if (!words) return "";
  const args = ["logs", ...words.map((word) => word.replaceAll("'", ""))];
  const { stdout, stderr, status } = await command(cwd, args);
  if (status !== 0) throw new Error(`${args.join(" ")} ended with status ${status}: ${stderr}`);
  // The number of progress lines depends on the machine's speed.
  return stderr.replaceAll(/^.* so far\) \.\.\.\n/gm, "") + stdout;
}

/**
 * Reports whether a screen names or lists a faulty line, or one next to it. An omitted statement
 * has no line of its own.
 * @param {string} screen
 * @param {Subject} subject
 * @param {Mutant} mutant
 */
export function showsFault(screen, subject, mutant) {
  const { original, faulty } = textsOf(subject, mutant);
  const [before, lines] = [original.split("\n"), faulty.split("\n")];
  const first = 1 + lines.findIndex((line, i) => line !== before[i]);
  const shift = before.length - lines.length;
  const last = 1 + lines.findLastIndex((line, i) => line !== before[i + shift]);
  const isNear = (/** @type {string | undefined} */ line) =>
    Number(line) >= first - 1 && Number(line) <= Math.max(last + 1, first);
  const named = screen.matchAll(new RegExp(`\\b${basename(mutant.file)}:(\\d+)`, "g"));
  // To say where a field was set is not to show that line.
  const isShown = (/** @type {RegExpExecArray} */ { index }) =>
    !screen.slice(screen.lastIndexOf("\n", index), index).includes("last set:");
  const listed = [...screen.matchAll(/^ *(\d+) [ │]*(.*)/gm)].filter(([, line, text]) =>
    text?.startsWith(lines[Number(line) - 1]?.trim() || "\n"),
  );
  return [...[...named].filter(isShown), ...listed].some(([, line]) => isNear(line));
}
