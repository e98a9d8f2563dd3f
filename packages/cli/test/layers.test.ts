import { expect, it } from "vitest";
import { whyForbidden } from "../../../scripts/cli-layers.mjs";

it.each([
  ["sessions/a.ts", "running/b.ts", undefined],
  ["running/a.ts", "sessions/b.ts", /higher layer/],
  ["utilities/a.ts", "terminal/b.ts", /not one of the layers/],
  ["subjects/go/a.ts", "subjects/process/b.ts", undefined],
  ["subjects/go/a.ts", "subjects/exec/b.ts", /interfaces/],
  ["subjects/process/a.ts", "subjects/go/b.ts", /interfaces/],
  ["debugging/a.ts", "subjects/typescript/workers/b.ts", /interfaces/],
  ["subjects/go/a.ts", "@raft-stress/go", undefined],
  ["options/a.ts", "@raft-stress/go/names", undefined],
  ["options/a.ts", "@raft-stress/go", /only subjects\/go/],
])("the import check judges %s importing %s", (from, to, expected) => {
  expect(whyForbidden(from, to, false)).toEqual(expected && expect.stringMatching(expected));
});
