// @ts-check
// The programs that some tests need besides Node. A test asks for them with `has`.
import { accessSync, appendFileSync, constants } from "node:fs";
import { delimiter, join } from "node:path";

/** The file names of each program, its name in messages, and the packages of Debian with it. */
const programs = {
  cc: { files: ["cc", "gcc", "clang"], name: "a C compiler", packages: "gcc libc6-dev" },
  chromium: {
    files: ["chromium", "chromium-headless-shell", "chromium-browser", "google-chrome"],
    name: "Chromium",
    packages: "chromium-headless-shell",
  },
  coreutils: { files: ["sleep"], name: "Unix commands such as sleep", packages: "coreutils" },
  // That of Debian 12 is too old for today's Go, so .ci/run installs it with `go install`.
  delve: { files: ["dlv"], name: "Delve", packages: "delve" },
  git: { files: ["git"], name: "Git", packages: "git" },
  go: { files: ["go"], name: "Go", packages: "golang-go" },
  openssl: { files: ["openssl"], name: "OpenSSL", packages: "openssl" },
  ps: { files: ["ps"], name: "ps", packages: "procps" },
  redis: { files: ["redis-server"], name: "Redis", packages: "redis-server" },
  script: { files: ["script"], name: "script", packages: "bsdutils" },
  setpriv: { files: ["setpriv"], name: "setpriv", packages: "util-linux" },
  tmux: { files: ["tmux"], name: "tmux", packages: "tmux" },
};

/** @typedef {keyof typeof programs} Program */

/**
 * Returns the path of a program, if it is on the PATH.
 * @param {Program} program
 */
export function pathOf(program) {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const suffix = process.platform === "win32" ? ".exe" : "";
  return folders
    .flatMap((folder) => programs[program].files.map((file) => join(folder, file + suffix)))
    .find(canRun);
}

/**
 * Reports whether all these programs are installed. A missing one is added to the file that
 * MISSING_PROGRAMS_FILE names, for the end of `npm test`. In CI it is an error.
 * @param {readonly Program[]} needed
 */
export function has(...needed) {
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
