import { expect, it } from "vitest";
import { coveredLines, coveredSummary } from "../../src/qualifications/covered.ts";
import { qualificationsOf } from "../../src/qualifications/list.ts";
import { Facts } from "../../src/results/facts.ts";
import { tallyOf } from "../../src/results/tally.ts";
import { coveredFacts } from "../../src/suites/go/cluster/covered-facts.ts";

it("sums what the runs of all tests covered, and names what is missing", () => {
  const covered = [
    { event: "restarts", count: 600, advice: "" },
    { event: "membershipChanges", count: 0, advice: "define AddMember" },
  ] as const;
  const ofRun = coveredFacts({ covered }, [{}, { cgoPackages: ["example.org/sqlite"] }]);
  const facts = new Facts(["A", "B"].flatMap((test) => ofRun.map((fact) => ({ ...fact, test }))));
  expect(coveredSummary({ facts })?.counts).toEqual({ restarts: 1200, membershipChanges: 0 });
  const [seen] = coveredLines({ facts });
  const [never, limits] = qualificationsOf(tallyOf([], [...facts])).map(({ text }) => text);
  expect(seen).toBe("The passing runs covered 1,200 restarts");
  expect(never).toBe("Never happened in the passing runs: membership changes (define AddMember)");
  expect(limits).toContain("the servers use neither hashicorp/raft nor etcd-io/raft");
  expect(limits).toContain("never lost (cgo: example.org/sqlite)");
});

it("says nothing for other kinds of tests", () => {
  expect(coveredLines({ facts: new Facts() })).toEqual([]);
  expect(coveredSummary({ facts: new Facts() })).toBeUndefined();
});
