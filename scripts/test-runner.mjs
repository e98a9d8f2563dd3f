// @ts-check
// Lets a test find only the programs that it has declared with `has`. So a test that forgets one
// fails on every machine, and not only on one that lacks the program. The PATH of the tests is one
// folder, whose links come and go with the tests. Tests that run concurrently share them.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { takeCoverage } from "node:v8";
import { TestRunner } from "vitest";
import { releaseLeases } from "../packages/engine/dist/build/leases.js";
import { commandsOf, find, isProgram, runner } from "./programs.mjs";
import { WithDeclarations } from "./test-declarations.mjs";

/** @typedef {import("./programs.mjs").Program} Program */
/** @typedef {import("vitest").RunnerTask} Task */

/** npm cannot work without a shell. */
const forAll = ["npm", "npx", "sh"];

/** Makes a new folder the whole PATH, unless an earlier test file of this process has. */
function ownPath() {
  if (runner.machinePath !== undefined) return process.env.PATH ?? "";
  runner.machinePath = process.env.PATH ?? "";
  const folder = mkdtempSync(join(tmpdir(), "path-"));
  symlinkSync(process.execPath, join(folder, "node"));
  for (const name of forAll) link(folder, { name, needsPath: false });
  process.env.PATH = folder;
  return folder;
}

/**
 * @param {string} folder
 * @param {{ name: string, needsPath: boolean }} command
 */
function link(folder, { name, needsPath }) {
  const path = find(name);
  if (path === undefined) return;
  const quoted = (text = "") => `'${text.replaceAll("'", "'\\''")}'`;
  const script = `#!/bin/sh\nPATH=${quoted(runner.machinePath)} exec ${quoted(path)} "$@"\n`;
  if (needsPath) writeFileSync(join(folder, name), script, { mode: 0o755 });
  else symlinkSync(path, join(folder, name));
}

class WithDeclaredPrograms extends WithDeclarations {
  #folder = ownPath();
  /** @type {Set<Program>} */
  #linked = new Set();
  /** @type {Map<Task, readonly Program[]>} */
  #running = new Map();

  /** @override @param {import("vitest").RunnerTestSuite} suite */
  async onBeforeRunSuite(suite) {
    runner.declare = (needed) => this.#enter(TestRunner.getCurrentTest() ?? suite, needed);
    this.#enter(suite, this.declaredFor(suite));
    await super.onBeforeRunSuite(suite);
  }

  /** @override @param {import("vitest").RunnerTestSuite} suite */
  async onAfterRunSuite(suite) {
    await super.onAfterRunSuite(suite);
    this.#leave(suite);
    if (suite !== suite.file) return;
    // The leases of a worker would fill the cache, and displace binaries between two commands.
    releaseLeases();
    // Vitest ends its workers with a signal, so Node would not write their coverage.
    if (process.env.NODE_V8_COVERAGE) takeCoverage();
  }

  /** @override @param {Task} test */
  async onBeforeRunTask(test) {
    await super.onBeforeRunTask(test);
    if (test.mode === "run") this.#enter(test, this.declaredFor(test));
  }

  /** @override @param {Task} test */
  onAfterRunTask(test) {
    super.onAfterRunTask(test);
    this.#leave(test);
  }

  /**
   * @param {Task} task
   * @param {readonly import("./programs.mjs").Need[]} needed
   */
  #enter(task, needed) {
    this.#running.set(task, [...(this.#running.get(task) ?? []), ...needed.filter(isProgram)]);
    this.#updateLinks();
  }

  /** @param {Task} task */
  #leave(task) {
    this.#running.delete(task);
    this.#updateLinks();
  }

  #updateLinks() {
    // Vitest calls no hook after a skipped suite or test, so its links would never be removed.
    for (const task of this.#running.keys()) if (task.mode === "skip") this.#running.delete(task);
    const needed = new Set([...this.#running.values()].flat());
    for (const program of this.#linked)
      if (!needed.has(program))
        for (const { name } of commandsOf(program))
          rmSync(join(this.#folder, name), { force: true });
    for (const program of needed)
      if (!this.#linked.has(program))
        for (const command of commandsOf(program)) link(this.#folder, command);
    this.#linked = needed;
  }
}

// Links need special rights on Windows.
export default process.platform === "win32" ? WithDeclarations : WithDeclaredPrograms;
