// @ts-check
// `npm run test:since -- COMMIT`: runs the nightly files that belong to what differs from a commit,
// including uncommitted changes. With `--list` it only names them.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { filesForChange, nightlyFiles } from "./test-areas.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

/**
 * @param {string} message
 * @returns {never}
 */
function refuse(message) {
  console.error(`${message}\nUsage: npm run test:since -- COMMIT [--list]`);
  process.exit(2);
}

/** @param {readonly string[]} args */
function pathsFromGit(args) {
  const { status, stdout, stderr, error } = spawnSync("git", args, { cwd: root, encoding: "utf8" });
  if (status !== 0) refuse(`git ${args.join(" ")} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split("\0").filter((path) => path !== "");
}

const given = process.argv.slice(2);
const [commit, ...others] = given.filter((word) => word !== "--list");
if (commit === undefined || commit.startsWith("-") || others.length > 0)
  refuse(`Expected one commit, such as origin/main; got '${given.join(" ")}'.`);

const changed = [
  ...pathsFromGit(["diff", "--name-only", "--no-renames", "-z", commit, "--"]),
  ...pathsFromGit(["ls-files", "--others", "--exclude-standard", "-z"]),
];
const all = nightlyFiles();
const files = filesForChange(changed, all);
console.error(
  `${files.length} of ${all.length} nightly files belong to the changes since ${commit}`,
);
for (const file of files) console.log(file);
if (files.length > 0 && !given.includes("--list")) {
  const args = ["scripts/test.mjs", "--nightly", ...files];
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  process.exitCode = status ?? 1;
}
