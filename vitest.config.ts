import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { testLimitMs, waitLimitMs } from "./scripts/time-limits.mjs";

/** These share processes, in which the simulation has been compiled already. */
const shared = ["packages/*/test/**/*.test.ts"];
/** These depend on what a process has run before. */
const alone = [
  "packages/harness/test/sandbox/**/*.test.ts",
  "packages/cli/test/{bundles,code-cache}.test.ts",
  "packages/cli/test/results/user-files.slow.test.ts",
  "packages/engine/test/{cache-files,library-cache,restructure.slow}.test.ts",
  "packages/harness/test/sim/{journal,next-tick}.test.ts",
];

/** `npm test` sets this, because projects ignore the option --exclude. */
const leftOut = process.env.TEST_EXCLUDE ? [process.env.TEST_EXCLUDE] : [];

/** The slow files come first, so that all cores are busy to the end. */
class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSlow = ({ moduleId }: TestSpecification) => moduleId.endsWith(".slow.test.ts");
    const sorted = await super.sort(files);
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))];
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
    sequence: { sequencer: SlowFilesFirst },
    projects: [
      {
        extends: true,
        test: { name: "shared", isolate: false, include: shared, exclude: [...alone, ...leftOut] },
      },
      { extends: true, test: { name: "alone", include: alone, exclude: leftOut } },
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
    server: { deps: { external: [/\/packages\/[\w-]+\/dist\//, /\/mutants\/.*\.mjs$/] } },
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
