import fc from "fast-check";
import { expect, it } from "vitest";
import { parseJson } from "../../../../system/src/text-file.ts";
import { editedText } from "../../../src/results/accepted/edit-file.ts";

const entry = (test: string) => ({ test, cause: "a, // b", reason: "known" });

it("keeps the comments of a file through any additions, changes and removals", () => {
  const edit = fc.constantFrom("keep", "change", "remove");
  const property = fc.property(
    fc.array(edit, { maxLength: 3 }),
    fc.shuffledSubarray(["0", "2", "4", "6"]),
    fc.boolean(),
    fc.boolean(),
    (edits, added, hasComments, hasLastComma) => {
      const before = edits.map((_, i) => entry(`${2 * i + 1}`));
      const items = before.map((each, i) => {
        const comma = hasLastComma || i < before.length - 1 ? "," : "";
        const json = JSON.stringify(each, undefined, 2) + comma;
        return hasComments ? `\n// above ${i}\n${json}${i % 2 ? "" : ` // beside ${i}`}\n` : json;
      });
      const original = `// top\n{"version": 1, "failures": [${items.join("")}]}`;
      const after = [
        ...before.map(
          (each, i) =>
            ({ keep: each, change: { ...each, maxRate: "5%" }, remove: undefined })[edits[i]!],
        ),
        ...added.map(entry),
      ];
      const text = editedText(original, before, after);
      const failures = after
        .filter((each) => each !== undefined)
        .toSorted((a, b) => a.test.localeCompare(b.test));
      expect(parseJson(text)).toEqual({ version: 1, failures });
      const comments = /\/\/ (?:top|above|beside).*/g;
      expect(text.match(comments)).toEqual(original.match(comments));
    },
  );
  fc.assert(property, { seed: 1, numRuns: 300 });
});
