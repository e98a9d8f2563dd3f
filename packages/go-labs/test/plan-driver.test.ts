import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { compileTests } from "../../go/src/compile.ts";
import { labKind } from "../src/kind.ts";

// If the go tool refused the module, the package would be compiled in place without a message.
it.runIf(has("go"))("compiles the driver of a lab in the fixed directory", async () => {
  const directory = fileURLToPath(new URL("../../../examples/go-lab/raft", import.meta.url));
  const { file } = await compileTests({ kinds: [labKind], directory, tags: undefined });
  expect(readFileSync(file).includes("/raft-stress-added/")).toBe(true);
});
