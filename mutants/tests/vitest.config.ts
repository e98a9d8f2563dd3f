// The tests that Stryker runs. It changes sources, so it needs those that call them as functions,
// and a test of the command may still notice a survivor.
//
//   npm run mutants:tests -- --mutate packages/runner/src/running/conclusion.ts
//
// writes the bugs that no test notices to test-results/mutation.html. Without --mutate, it takes
// the files in stryker.config.json. Never give it the code that chooses which temporary directories
// to remove.
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: [
      "packages/runner/test/running/exit-status.test.ts",
      "packages/replay/test/fix-changes.test.ts",
      "packages/replay/test/fix-evidence.test.ts",
      "packages/replay/test/fix-verdict.test.ts",
      "packages/runner/test/results/accepted/{acceptance,matching}.test.ts",
      "packages/go/test/output/*.test.ts",
      "packages/go-output/test/*.test.ts",
      "packages/engine/test/{file-uses,schedule,working-copy}.test.ts",
    ],
    server: { deps: { external: [/\/packages\/[\w-]+\/dist\//] } },
    testTimeout: 60_000,
  },
});
