// Lets a test run on Linux, macOS and Windows.
import { writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import { shQuote } from "../../../system/src/shell.ts";
import { newDirectory } from "../../../system/test/support/project.ts";

const isWindows = process.platform === "win32";

/** Returns a command for --exec that does nothing but exit. It starts faster than Node. */
export const exitWith = (status: number) =>
  isWindows ? `cmd /c exit ${status}` : `sh -c 'exit ${status}'`;

/** Returns a command for --exec that runs a script with `fs`, `env` and its `args` in scope. */
export function nodeScript(script: string): string {
  const file = join(newDirectory(), "script.cjs");
  const scope = 'const fs = require("node:fs"), { env } = process, args = process.argv.slice(2);';
  writeFileSync(file, `${scope}\n${script}`);
  return `node ${shQuote(file)}`;
}

/** Writes the paths of this system in a text with slashes. */
export const slashed = (text: string) => text.replaceAll(sep, "/");

/** The source of a pattern for the start of a command that raft-stress prints. */
export const commandStart = isWindows ? String.raw`node .*?launch\.mjs["']?` : ".*?raft-stress'?";
