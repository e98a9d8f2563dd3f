// @ts-check
// Says which nightly test files belong to a change.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { nightlyOnlyFiles } from "./tiers.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

const go = "packages/cli/test/subjects/go/";
const goDebugging = ["generated-go", "go-", "logs", "next", "plain-go"].map(
  (name) => `packages/cli/test/debugging/${name}`,
);
const servers = ["go-server", "go-formation", "go-own-raft", "go-repeats", "hashicorp-raft"].map(
  (name) => go + name,
);
const labs = ["go-plans", "go-explanations", "go-hang-beginning", "go-services"].map(
  (name) => go + name,
);
const transcripts = "packages/cli/test/transcripts/";
const truth = "packages/cli/test/reports/truth/";
const typeScriptRafts = [
  "packages/harness/test/",
  "packages/cli/test/conformance/",
  "packages/cli/test/mutants/",
  "packages/cli/test/subjects/typescript/",
];

/**
 * Both `code` and `tests` are beginnings of paths. A changed file selects the tests of every row
 * that it matches.
 * @type {readonly { code: readonly string[], tests: readonly string[] }[]}
 */
export const areas = [
  {
    code: [
      "packages/raft/src/",
      "packages/kv/src/",
      "packages/checks/src/",
      "packages/plans/src/",
      "packages/harness/src/",
      "mutants/",
    ],
    tests: typeScriptRafts,
  },
  {
    code: ["packages/checks/src/explain/", "packages/checks/src/operations/", "mutants/"],
    tests: [truth, `${go}go-explanations`],
  },
  {
    code: ["packages/timeline/src/", "packages/harness/src/fields/"],
    tests: ["packages/cli/test/debugging/"],
  },
  { code: ["packages/checks/src/invariants/"], tests: [...labs, ...servers] },
  { code: ["packages/engine/"], tests: ["packages/engine/test/", go, ...goDebugging] },
  { code: ["packages/go/"], tests: ["packages/go/test/"] },
  {
    code: ["packages/go/src/lab/", "packages/plans/", "packages/go/runtime/plan/"],
    tests: [...labs, truth, "packages/cli/test/conformance/go-"],
  },
  {
    code: [
      ...["servers", "raft", "replicas"].map((name) => `packages/go/src/${name}/`),
      "packages/plans/",
      ...["cluster", "rafts"].map((name) => `packages/go/runtime/${name}/`),
      "examples/go-server/",
      "examples/hashicorp-raft/",
    ],
    tests: servers,
  },
  {
    code: ["packages/go/hooks/", "packages/go/src/recorder/", "packages/go/src/kind/"],
    tests: [...goDebugging, `${go}go-explanations`, `${go}go-logging`, `${go}shrinking/`],
  },
  {
    code: ["packages/go/src/verdict/", "packages/go/src/assertions/", "examples/go-lab/"],
    tests: [...labs, `${go}go-assertions`, `${go}go-first-report`, `${go}go-limits`],
  },
  { code: ["packages/cli/src/subjects/go/"], tests: [go] },
  {
    code: ["packages/cli/src/subjects/typescript/"],
    tests: ["packages/cli/test/subjects/typescript/", "packages/cli/test/conformance/"],
  },
  { code: ["packages/cli/src/debugging/"], tests: ["packages/cli/test/debugging/"] },
  {
    code: ["packages/cli/src/results/", "packages/cli/src/running/", "packages/cli/src/jobs/"],
    tests: ["results/", "running/", "released"].map((name) => `packages/cli/test/${name}`),
  },
  {
    code: ["packages/cli/src/sessions/"],
    tests: ["packages/cli/test/sessions/", "packages/cli/test/released"],
  },
  {
    code: ["packages/cli/src/options/", "packages/cli/src/commands/", "packages/cli/src/terminal/"],
    tests: ["options/", "commands/", "terminal/"].map((name) => `packages/cli/test/${name}`),
  },
  {
    code: ["packages/cli/src/reports/", "packages/report/src/"],
    tests: ["packages/cli/test/reports/"],
  },
  {
    code: ["package.json", "packages/cli/scripts/", "packages/cli/src/api/", "scripts/launch.mjs"],
    tests: ["install", "clone", "api/"].map((name) => `packages/cli/test/${name}`),
  },
  { code: ["docs/", "examples/"], tests: ["packages/cli/test/conformance/"] },
  // The samples in the manual come from the transcripts, and any source may change their text.
  {
    code: [
      "packages/cli/src/",
      "packages/go/src/",
      "packages/harness/src/",
      "packages/checks/src/",
      "packages/plans/src/",
      "packages/results/src/",
      "packages/system/src/",
      "packages/timeline/src/",
    ],
    tests: [transcripts],
  },
  { code: ["packages/engine/", "examples/", transcripts], tests: [transcripts] },
];

/** How a test file says that it does more at night; see "Choose a tier" in CONTRIBUTING.md. */
const nightlyPart =
  /(?:tags: [^}]*|includesTier\()"nightly"|\b(?:repetition|atNight|enginesOfTier)\b/;

/** Returns the test files that do more in the nightly tier than in CI, as paths from the root. */
export function nightlyFiles() {
  return readdirSync(join(root, "packages"))
    .flatMap((name) => testFilesIn(`packages/${name}/test`))
    .filter((file) => nightlyOnlyFiles.includes(file) || hasNightlyPart(file))
    .sort();
}

/** @param {string} file */
function hasNightlyPart(file) {
  return nightlyPart.test(readFileSync(join(root, file), "utf8"));
}

/** @param {string} directory */
function testFilesIn(directory) {
  return readdirSync(join(root, directory), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".test.ts"))
    .map((name) => `${directory}/${name.replaceAll("\\", "/")}`);
}

/**
 * Returns those of `files` that are changed themselves, or belong to a changed file.
 * @param {readonly string[]} changed
 * @param {readonly string[]} files
 */
export function filesForChange(changed, files) {
  const beginsWithAny = (/** @type {string} */ path, /** @type {readonly string[]} */ beginnings) =>
    beginnings.some((beginning) => path.startsWith(beginning));
  const tests = areas
    .filter(({ code }) => changed.some((path) => beginsWithAny(path, code)))
    .flatMap((area) => area.tests);
  return files.filter((file) => changed.includes(file) || beginsWithAny(file, tests));
}
