// @ts-check
// The programs that some tests need besides Node. A test declares them with `has`, and finds no
// others: see test-runner.mjs.
import { accessSync, appendFileSync, constants } from "node:fs";
import { delimiter, resolve } from "node:path";
import { features } from "./features.mjs";

/**
 * @typedef {object} Description
 * @property {readonly string[]} files The names of the program's file; one of them is enough.
 * @property {readonly string[]} [others] Other commands that come with it.
 * @property {boolean} [needsPath] Whether it starts helpers of its own, such as an assembler.
 * @property {boolean} [isForUnix] Whether its tests also rely on Unix, so that a port is no use.
 * @property {string} name Its name in messages.
 * @property {string} packages The packages of Debian that contain it.
 */

/** @satisfies {Record<string, Description>} */
const programs = {
  cc: {
    files: ["cc", "gcc", "clang"],
    needsPath: true,
    name: "a C compiler",
    packages: "gcc libc6-dev",
  },
  chromium: {
    files: ["chromium", "chromium-headless-shell", "chromium-browser", "google-chrome"],
    needsPath: true,
    name: "Chromium",
    packages: "chromium-headless-shell",
  },
  coreutils: {
    files: ["sleep"],
    others: (
      "bash basename cat chmod cp cut date dirname echo env false find grep head kill ln ls " +
      "mkdir mv nice printf rm rmdir sed seq setsid sort stty tail tee test touch tr true uname " +
      "wc yes"
    ).split(" "),
    isForUnix: true,
    name: "Unix commands such as sleep",
    packages: "coreutils",
  },
  // That of Debian 12 is too old for today's Go, so .ci/run installs it with `go install`.
  delve: { files: ["dlv"], name: "Delve", packages: "delve" },
  fish: { files: ["fish"], needsPath: true, isForUnix: true, name: "fish", packages: "fish" },
  git: { files: ["git"], needsPath: true, name: "Git", packages: "git" },
  go: { files: ["go"], name: "Go", packages: "golang-go" },
  openssl: { files: ["openssl"], name: "OpenSSL", packages: "openssl" },
  ps: { files: ["ps"], others: ["pgrep"], isForUnix: true, name: "ps", packages: "procps" },
  redis: { files: ["redis-server"], isForUnix: true, name: "Redis", packages: "redis-server" },
  script: { files: ["script"], name: "script", packages: "bsdutils" },
  setpriv: { files: ["setpriv"], name: "setpriv", packages: "util-linux" },
  tar: { files: ["tar"], name: "tar", packages: "tar" },
  tmux: { files: ["tmux"], name: "tmux", packages: "tmux" },
  zsh: { files: ["zsh"], needsPath: true, isForUnix: true, name: "zsh", packages: "zsh" },
};

/** @typedef {keyof typeof programs} Program */
/** @typedef {Program | keyof typeof features} Need */

/**
 * What the test runner shares with `has`. It is global, because the runner loads this file anew for
 * some test files.
 * @type {{ machinePath?: string, declare?(needed: readonly Need[]): void }}
 */
export const runner = Reflect.get(globalThis, Symbol.for("programs")) ?? {};
Reflect.set(globalThis, Symbol.for("programs"), runner);

/**
 * Returns the path of the first of these commands on the PATH of the machine.
 * @param {readonly string[]} names
 */
export function find(...names) {
  const folders = (runner.machinePath ?? process.env.PATH ?? "").split(delimiter);
  const suffix = process.platform === "win32" ? ".exe" : "";
  return folders
    .flatMap((folder) => names.map((name) => resolve(folder, name + suffix)))
    .find(canRun);
}

/**
 * Returns the path of a program, if it is on the PATH.
 * @param {Program} program
 */
export function pathOf(program) {
  return find(...programs[program].files);
}

/**
 * Returns the commands that a test gets with a program.
 * @param {Program} program
 */
export function commandsOf(program) {
  /** @type {Description} */
  const { files, others = [], needsPath = false } = programs[program];
  return [...files, ...others].map((name) => ({ name, needsPath }));
}

/**
 * Declares programs and features of the system for the test or `describe` that is defined next, or
 * for the test that runs. Reports whether all of them are available. In CI on Linux, where .ci/run
 * installs every program, a missing one is an error.
 * @param {readonly Need[]} needed
 */
export function has(...needed) {
  runner.declare?.(needed);
  const missing = needed.filter((need) => !isAvailable(need));
  if (missing.length === 0) return true;
  const advice = installAdvice(missing);
  if (process.env.CI && advice !== undefined)
    throw new Error(`CI is set, so no test may be left out: ${advice}`);
  if (runner.declare === undefined) recordSkip("check", missing);
  return false;
}

/**
 * @param {Need} need
 * @returns {need is Program}
 */
export function isProgram(need) {
  return need in programs;
}

/** @param {Need} need */
export function isAvailable(need) {
  if (!isProgram(need)) return features[need].isPresent(find);
  /** @type {Description} */
  const { isForUnix = false } = programs[need];
  return !(isForUnix && process.platform === "win32") && pathOf(need) !== undefined;
}

/** @param {Need} need */
export function nameOf(need) {
  return (isProgram(need) ? programs[need] : features[need]).name;
}

/**
 * Adds the reason for a skipped test or check to the file that `npm test` reads at its end. A
 * feature comes before a program, which it would be no use to install.
 * @param {"test" | "check"} kind
 * @param {readonly Need[]} missing
 */
export function recordSkip(kind, missing) {
  const reason = missing.find((need) => !isProgram(need)) ?? missing[0];
  const file = process.env.SKIPPED_TESTS_FILE;
  if (file && reason !== undefined) appendFileSync(file, `${kind} ${reason}\n`);
}

/**
 * Says how to install missing programs on Linux; undefined on other systems, or if there are none.
 * @param {readonly Need[]} missing
 */
export function installAdvice(missing) {
  const packages = packagesOf(missing.filter(isProgram));
  if (process.platform !== "linux" || packages === "") return undefined;
  return `to install the missing programs on Debian or Ubuntu: apt-get install ${packages}`;
}

/**
 * Returns the packages of all programs that are not installed.
 * @param {readonly Program[]} except
 */
export function missingPackages(except = []) {
  const all = /** @type {Program[]} */ (Object.keys(programs));
  return packagesOf(all.filter((program) => !except.includes(program) && !pathOf(program)));
}

/** @param {readonly Program[]} some */
function packagesOf(some) {
  return some.map((program) => programs[program].packages).join(" ");
}

/** @param {string} path */
function canRun(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
