// The tests that Stryker runs. It changes sources, so it needs those that call them as functions.
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: [
      "packages/cli/test/running/exit-status.test.ts",
      "packages/cli/test/sessions/fix-changes.test.ts",
      "packages/cli/test/sessions/fix-evidence.test.ts",
      "packages/cli/test/sessions/fix-verdict.test.ts",
      "packages/cli/test/results/accepted/{acceptance,matching}.test.ts",
      "packages/go/test/output/*.test.ts",
      "packages/engine/test/{file-uses,schedule,working-copy}.test.ts",
    ],
    server: { deps: { external: [/\/packages\/\w+\/dist\//] } },
    testTimeout: 60_000,
  },
});
