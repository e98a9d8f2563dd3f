import { expect, it } from "vitest";
import { project } from "../../system/test/support/project.ts";
import { likeliestFixedFirst } from "../src/fix-order.ts";

it("begins with the causes whose lines the edit has changed or moved, and then quick ones", () => {
  const directory = project({ "a.go": "same()\n\tadded()\n\tmoved()\n" });
  const causeAt = (source: string, line: number, mean: number) => ({
    headline: `${source} ${mean}`,
    cause: { text: "", shortest: { leads: [{ place: `a.go:${line}`, source }] } },
    demands: [{ header: { directory }, before: { real: { mean } } }],
  });
  const causes = [
    ...[causeAt("same()", 1, 9), causeAt("same()", 1, 2)],
    ...[causeAt("moved()", 2, 5), causeAt("changed()", 3, 9)],
  ];
  const order = likeliestFixedFirst(causes as never[]).map(({ headline }) => headline);
  expect(order).toEqual(["changed() 9", "moved() 5", "same() 2", "same() 9"]);
});
