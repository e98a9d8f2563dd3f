import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { withInvariantTable } from "../scripts/invariant-table.ts";

const file = fileURLToPath(new URL("../../../docs/reference/what-is-checked.md", import.meta.url));

it("the manual's table of invariants is current (npm run samples writes it)", async () => {
  await expect(withInvariantTable(readFileSync(file, "utf8"))).toMatchFileSnapshot(file);
});
