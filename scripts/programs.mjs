// @ts-check
// The programs that some tests need besides Node. A test declares them with `has`, and finds no
// others: see test-runner.mjs.
import { accessSync, appendFileSync, constants } from "node:fs";
import { delimiter, resolve } from "node:path";

/**
 * @typedef {object} Description
 * @property {readonly string[]} files The names of the program's file; one of them is enough.
 * @property {readonly string[]} [others] Other commands that come with it.
 * @property {boolean} [needsPath] Whether it starts helpers of its own, such as an assembler.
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
      "mkdir mv nice printf rm rmdir sed seq setsid sort tail test touch tr true uname wc yes"
    ).split(" "),
    name: "Unix commands such as sleep",
    packages: "coreutils",
  },
  // That of Debian 12 is too old for today's Go, so .ci/run installs it with `go install`.
  delve: { files: ["dlv"], name: "Delve", packages: "delve" },
  git: { files: ["git"], needsPath: true, name: "Git", packages: "git" },
  go: { files: ["go"], name: "Go", packages: "golang-go" },
  openssl: { files: ["openssl"], name: "OpenSSL", packages: "openssl" },
  ps: { files: ["ps"], others: ["pgrep"], name: "ps", packages: "procps" },
  redis: { files: ["redis-server"], name: "Redis", packages: "redis-server" },
  script: { files: ["script"], name: "script", packages: "bsdutils" },
  setpriv: { files: ["setpriv"], name: "setpriv", packages: "util-linux" },
  tar: { files: ["tar"], name: "tar", packages: "tar" },
  tmux: { files: ["tmux"], name: "tmux", packages: "tmux" },
};

/** @typedef {keyof typeof programs} Program */

/**
 * What the test runner shares with `has`. It is global, because the runner loads this file anew for
 * some test files.
 * @type {{ machinePath?: string, declare?(needed: readonly Program[]): void }}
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
 * Declares programs for the test or `describe` that is defined next, or for the test that runs.
 * Reports whether all of them are installed. A missing one is added to the file that
 * MISSING_PROGRAMS_FILE names, for the end of `npm test`. In CI it is an error.
 * @param {readonly Program[]} needed
 */
export function has(...needed) {
  runner.declare?.(needed);
  const missing = needed.filter((program) => pathOf(program) === undefined);
  if (missing.length === 0) return true;
  if (process.env.CI) throw new Error(`CI is set, so no test may be left out: ${advice(missing)}`);
  const file = process.env.MISSING_PROGRAMS_FILE;
  if (file) appendFileSync(file, `${missing.join("\n")}\n`);
  return false;
}

/**
 * Names missing programs, and says how to get them.
 * @param {readonly Program[]} missing
 */
export function advice(missing) {
  const names = new Intl.ListFormat("en-GB").format(missing.map((key) => programs[key].name));
  return `they need ${names}; on Debian or Ubuntu: apt-get install ${packagesOf(missing)}`;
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
