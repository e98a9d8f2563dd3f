// @ts-check
// The three tiers of tests. Each includes the ones before it: see CONTRIBUTING.md.

export const tiers = /** @type {const} */ (["quick", "ci", "nightly"]);

/** The tasks of turbo.json that `npm test` leaves to CI. */
export const ciChecks = ["//#check:dead-code"];

/** The files that `npm test` leaves to CI. All other files are in the quick tier. */
export const ciFiles = [
  // They search many seeds, or run many Rafts.
  "*/test/mutants/{mutants,service}",
  "cli/test/conformance/*",
  "cli/test/subjects/typescript/explain/*",
  "cli/test/subjects/typescript/{coverage/coverage,shrinking/smaller-run}",
  "harness/test/adversary/rare-interleavings",
  "harness/test/conformance/{built-in-raft,chaos,legal-variants,synchronous}",
  "harness/test/invariants/random-histories",
  "harness/test/scenarios/{beyond/scenarios,beyond/snapshot-transfers,kv/all-tests,paper/paper}",
  // They start many commands.
  "cli/test/{clone,install,limits,released,api/stopping}",
  "cli/test/results/{local-notes,rules-and-exceptions}",
  "cli/test/commands/{accept,at-commit,init,kept-logs,merge,printed-commands,replay-settings}",
  "cli/test/commands/check-fix",
  "cli/test/sessions/fix-rates",
  "cli/test/{commands/watch-sources,debugging/replay,reports/early-end,results/git-index}",
  "cli/test/options/{combinations,effects,skip-invariants}",
  "cli/test/results/{accepted/earlier-versions,full-disk,history/history}",
  "cli/test/{reports/panel,terminal/interrupt,transcripts/transcripts}",
  "cli/test/running/{conclusion,testing-nothing}",
  "cli/test/sessions/{bisect/bisect,branches/command,remote/*,resume}",
  "cli/test/subjects/process/{machine,stopping}",
  "cli/test/subjects/typescript/loading/{built-files,containment,load,loading,lost-threads}",
  "cli/test/subjects/typescript/user-tests/command",
  // They compile Go packages of their own, or another variant of Go's standard library. The quick
  // tier only compiles the one for the native engine.
  "cli/test/subjects/go/shrinking/{choices,deciding-delay,lines,lines-elsewhere}",
  "cli/test/subjects/go/shrinking/{shared-line,true-proofs}",
  "cli/test/reports/{ci-reports,go-blocks,truth/*}",
  "cli/test/subjects/go/{delve,go,go-!(short-plans),hashicorp-raft,virtual-go}",
  "go/test/{bugs,codec,driver,hooks,restructure,runner,shutdown}",
  "engine/test/{library,selection}",
].map((pattern) => `packages/${pattern}.test.ts`);

/** The files that CI leaves to the nightly tier: tutorials, and a second installation. */
export const nightlyOnlyFiles = [
  "packages/cli/test/api/installed.test.ts",
  "packages/cli/test/conformance/key-value-page.test.ts",
  "packages/cli/test/conformance/libraries.test.ts",
  "packages/cli/test/conformance/tutorial.test.ts",
];

/**
 * Reports whether this run includes a tier. `npm test` sets TEST_TIER; the default is for running
 * Vitest directly.
 * @param {typeof tiers[number]} tier
 */
export function includesTier(tier) {
  const name = process.env.TEST_TIER || "ci";
  const position = /** @type {readonly string[]} */ (tiers).indexOf(name);
  if (position < 0) throw new Error(`TEST_TIER must be one of ${tiers.join(", ")}, got '${name}'`);
  return position >= tiers.indexOf(tier);
}

/**
 * Chooses how much a test repeats, such as its number of seeds. TEST_REPETITION=usual gives each
 * test of the nightly tier, but without its repetition.
 * @template T
 * @param {{ usual: T, nightly: T }} amounts
 */
export function repetition({ usual, nightly }) {
  const repeats = includesTier("nightly") && process.env.TEST_REPETITION !== "usual";
  return repeats ? nightly : usual;
}

/**
 * Returns its arguments in the nightly tier, and otherwise nothing. It marks the further cases in a
 * table, such as those on a second engine: `it.each(["native", ...atNight("wasm")])`.
 * @template {[] | {}} T The `[]` makes TypeScript infer each row as a tuple.
 * @param {T[]} cases
 * @returns {T[]}
 */
export function atNight(...cases) {
  return includesTier("nightly") ? cases : [];
}

/** The Go engines for a case that does not depend on the engine. */
export const enginesOfTier = ["native", ...atNight("wasm")];
