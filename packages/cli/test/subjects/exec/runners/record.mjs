// @ts-check
// Runs real test runners on the small projects beside this file, and stores what they print and
// write for real-runners.test.ts. `.ci/versions runners` installs them and calls this.
//
//   node record.mjs DIRECTORY [RUNNER...]     DIRECTORY is `recordings` to update the stored ones
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { withRunners } from "../../../../../exec/dist/invocation.js";
import { recipes, scenarios } from "./recipes.mjs";

/** @typedef {import("./recipes.mjs").Recipe} Recipe */

const here = dirname(fileURLToPath(import.meta.url));
const [destination = "recordings", ...selected] = process.argv.slice(2);

/**
 * @param {string} command
 * @param {string} cwd
 * @param {Record<string, string>} [variables]
 */
function run(command, cwd, variables = {}) {
  const env = { ...process.env, NO_COLOR: "1", RUST_BACKTRACE: "0", CI: undefined, ...variables };
  const { status, signal, stdout } = spawnSync("sh", ["-c", `exec 2>&1; ${command}`], { cwd, env });
  return { exitCode: status ?? undefined, signal: signal ?? undefined, output: stdout.toString() };
}

/**
 * @param {string} command
 * @param {string} cwd
 */
function prepare(command, cwd) {
  const { exitCode, output } = run(command, cwd);
  if (exitCode !== 0) throw new Error(`${command} failed:\n${output}`);
  return output;
}

/**
 * Copies a project. The three JavaScript runners share one, but each must find only its own tests.
 * @param {string} name
 * @param {Recipe} recipe
 * @param {string} root
 */
function copyProject(name, { project }, root) {
  fs.cpSync(join(here, "projects", project), root, { recursive: true });
  if (project !== "js") return;
  for (const file of fs.readdirSync(root).filter((each) => each.includes(".test.")))
    if (!name.startsWith(file.split(".")[0] ?? "")) fs.rmSync(join(root, file));
  fs.symlinkSync(process.env.RUNNERS_NODE_MODULES ?? "", join(root, "node_modules"));
}

/**
 * Returns the XML files at the path of `{junit}` by their names below it, or "" for a single one.
 * @param {string} path
 */
function reportsAt(path) {
  if (!fs.existsSync(path)) return [];
  const names = fs.statSync(path).isDirectory()
    ? fs.readdirSync(path, { recursive: true, encoding: "utf8" }).filter((n) => n.endsWith(".xml"))
    : [""];
  return names.map((name) => [name, fs.readFileSync(join(path, name), "utf8")]);
}

const frameworkFrame = String.raw`.*\tat (?:org|java|jdk|worker)\..*\)(?:\u001b\[m)?\n`;

/**
 * Removes what describes this machine, and shortens the stacks in JUnit's own code.
 * @param {string} text
 * @param {string} work
 */
function scrubbed(text, work) {
  return text
    .replaceAll(join(work, "ledger"), "/PROJECT")
    .replaceAll(work.slice(1), "scratch")
    .replaceAll(/[^\s"]+\/bin\/pytest/g, "/usr/bin/pytest")
    .replaceAll(/(?:\.\.\/)*(?:\.\.)?\/[^\s("']*\/(node_modules|lib\/python3\.\d+)\//g, "/usr/$1/")
    .replaceAll(homedir(), "/home/user")
    .replaceAll(/<properties>[\s\S]*?<\/properties>| hostname="[^"]*"/g, "")
    .replaceAll(/^(?:\[INFO\] )?(?:Download(?:ing|ed) |Progress \(|Picked up ).*\n/gm, "")
    .replaceAll(new RegExp(`^((?:${frameworkFrame}){4})(?:${frameworkFrame})+`, "gm"), "$1")
    .split("\n");
}

/**
 * @param {string} name
 * @param {Recipe} recipe
 * @param {string} scenario
 * @param {string} work
 */
function recordScenario(name, recipe, scenario, work) {
  const { fault = "", retries = false } = scenarios[scenario] ?? {};
  const root = join(work, "ledger");
  const TMPDIR = fs.mkdtempSync(join(work, "tmp"));
  const junit = join(TMPDIR, "junit-report.xml");
  const own = recipe.command.replaceAll("{junit}", junit).replaceAll("{worker}", "0");
  const command = withRunners(
    retries ? own.replace(/(?= -- )|$/, ` ${recipe.retry}`) : own,
    (text, runner) => runner.withTestNames?.(text, root) ?? text,
  );
  // Compiled tests fail to load by not compiling, or by not existing.
  const isBroken = fault === "load";
  if (isBroken && name === "ctest") fs.rmSync(join(root, "build", "ledger_test"));
  const { output, ...ending } = run(recipe.shell ? command : `exec ${command}`, root, {
    ...(name === "pytest" && { PYTEST_ADDOPTS: "-o verbosity_test_cases=1" }),
    ...(isBroken && { BROKEN: "1" }),
    RETRIES: retries ? "1" : "0",
    FAULT: fault,
    TMPDIR,
  });
  const reports = reportsAt(junit).map(([file, xml]) => [file, scrubbed(xml ?? "", work)]);
  return { ...ending, output: scrubbed(output, work), reports: Object.fromEntries(reports) };
}

/**
 * Checks that the recipe works through the command itself, two runs at a time.
 * @param {Recipe} recipe
 * @param {string} root
 */
function checkParallelRuns({ command, shell }, root) {
  const bin = join(here, "../../../../bin/raft-stress.mjs");
  const args = ["--exec", command, ...(shell ? ["--shell"] : []), "-n", "4", "-p", "2", "--json=-"];
  const env = { ...process.env, FAULT: "lost" };
  const { stdout } = spawnSync("node", [bin, ...args, "-o", "../logs"], { cwd: root, env });
  const lines = stdout.toString().trim().split("\n");
  const named = lines.filter((line) => /"failedCases".*entry lost/.test(line));
  if (named.length !== 4) throw new Error(`${command} with -p 2 gave:\n${lines.join("\n")}`);
}

for (const [name, recipe] of Object.entries(recipes)) {
  if (selected.length > 0 && !selected.includes(name)) continue;
  const work = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "runner-")));
  const root = join(work, "ledger");
  copyProject(name, recipe, root);
  const version = /\d+\.\d+\.\d+/.exec(prepare(recipe.version, root))?.[0];
  if (recipe.before) prepare(recipe.before, root);
  checkParallelRuns(recipe, root);
  const possible = Object.keys(scenarios).filter(
    (each) =>
      !recipe.lacks?.includes(each) && (recipe.retry !== undefined || !scenarios[each]?.retries),
  );
  const runs = possible.map((each) => [each, recordScenario(name, recipe, each, work)]);
  const file = join(destination, `${name}.json`);
  fs.mkdirSync(destination, { recursive: true });
  fs.writeFileSync(
    file,
    `${JSON.stringify({ version, runs: Object.fromEntries(runs) }, null, 1)}\n`,
  );
  fs.rmSync(work, { recursive: true });
  console.log(`${name} ${version}: ${runs.length} runs in ${relative(".", file)}`);
}
