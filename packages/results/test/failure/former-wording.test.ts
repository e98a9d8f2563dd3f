import { expect, it } from "vitest";
import { isSameMessage } from "../../src/migrations/masks.ts";

it("a refusal that was accepted in its former words still matches", () => {
  const former = "spawn(): its result is not repeatable (only --clock real allows it)";
  const current =
    "spawn(): it is not simulated, and could change real files; do that work in the server's " +
    "own code, with node:fs or env.persister";
  expect(isSameMessage(former, current)).toBe(true);
  expect(isSameMessage(former, current.replace("spawn", "fork"))).toBe(false);
});
