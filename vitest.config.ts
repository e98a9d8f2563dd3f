import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { testLimitMs, waitLimitMs } from "./scripts/time-limits.mjs";

/** These share processes, in which the simulation has been compiled already. */
const shared = ["packages/*/test/**/*.test.ts"];
/** These depend on what a process has run before. */
const alone = [
  "packages/harness/test/sandbox/**/*.test.ts",
  "packages/cli/test/bundles.test.ts",
  "packages/harness/test/sim/{journal,next-tick}.test.ts",
];

/**
 * `npm test` leaves these out, unless it is given `--all` or their names. Each takes many seconds
 * of processor time, and most changes do not concern it. CI runs them.
 */
const slow = [
  // They search many seeds, or run many Rafts.
  "packages/*/test/mutants/{mutants,service}",
  "packages/cli/test/conformance/{awkward-code,beyond-the-lab,key-value-page,lab-tests}",
  "packages/cli/test/explain/*",
  "packages/harness/test/conformance/{built-in-raft,chaos,legal-variants}",
  "packages/harness/test/invariants/random-histories",
  "packages/harness/test/scenarios/{beyond/scenarios,paper/paper}",
  // They start many commands.
  "packages/cli/test/{clone,install,released,bisect/bisect,remote/*,options/skip-invariants}",
  "packages/cli/test/{conformance/nightly-examples,suites/resume}",
  "packages/cli/test/user-raft/{containment,lost-threads}",
  // They compile many Go packages, or Go's library for WebAssembly, the race detector or real time.
  "packages/cli/test/suites/{go,go-cache,go-engines,go-fallback,go-habits,go-processes,go-styles}",
  "packages/cli/test/{reduce/lines-elsewhere,suites/go-limits,suites/go-skips}",
  "packages/cli/test/{reduce/true-proofs,runner/conclusion}",
  "packages/cli/test/{conformance/go-lab-page,debug/delve,suites/go-plans,suites/go-servers}",
  "packages/go/test/bugs",
].map((pattern) => `${pattern}.test.ts`);

/** Whole commands and many simulations come first, so that all cores are busy to the end. */
class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification) =>
      /packages\/(cli|go)|conformance|mutants|beyond/.test(moduleId);
    const sorted = await super.sort(files);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}

export default defineConfig({
  // Tests name sources, and get what was built from them: native modules run several times faster
  // than the test runner's own form.
  resolve: { alias: [{ find: /^(\..*)\/src\/(.*)\.ts$/, replacement: "$1/dist/$2.js" }] },
  test: {
    globalSetup: "scripts/test-setup.mjs",
    runner: "scripts/test-runner.mjs",
    includeTaskLocation: true,
    sequence: { sequencer: LongFilesFirst },
    projects: [
      {
        extends: true,
        test: { name: "shared", isolate: false, include: shared, exclude: [...alone, ...slow] },
      },
      { extends: true, test: { name: "slow", isolate: false, include: slow } },
      { extends: true, test: { name: "alone", include: alone } },
    ],
    pool: "forks",
    // The processes keep all cores busy: threads that help to collect garbage only add work. Most
    // code runs too briefly for V8's thorough compilation.
    execArgv: [
      "--single-threaded-gc",
      "--max-inlined-bytecode-size-cumulative=200",
      "--no-turbo-loop-peeling",
    ],
    // A server on the real clock may print after its test has ended, which the runner would report
    // as an error.
    disableConsoleIntercept: true,
    server: { deps: { external: [/\/packages\/\w+\/dist\//, /\/mutants\/.*\.mjs$/] } },
    // Many tests wait for a command or for real time. Projects would inherit this number, whatever
    // the command line says.
    ...(!process.argv.some((word) => word.startsWith("--maxWorkers")) && {
      maxWorkers: availableParallelism() + 2,
    }),
    testTimeout: testLimitMs,
    hookTimeout: testLimitMs,
    expect: { poll: { timeout: waitLimitMs } },
  },
});
