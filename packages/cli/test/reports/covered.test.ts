import { expect, it } from "vitest";
import { Facts } from "../../src/results/facts.ts";
import { coveredLines, coveredSummary } from "../../src/results/qualifications/covered.ts";
import { qualificationsOf } from "../../src/results/qualifications/list.ts";
import { tallyOf } from "../../src/results/tally.ts";
import { coveredFacts } from "../../src/subjects/go/cluster/covered-facts.ts";

it("sums what the runs of all tests covered, and names what is missing", () => {
  const covered = [
    { event: "restarts", count: 600, advice: "" },
    { event: "membershipChanges", count: 0, advice: "define AddMember" },
  ] as const;
  const ofRun = coveredFacts({ covered }, [{}, { cgoPackages: ["example.org/sqlite"] }], true);
  const facts = new Facts(["A", "B"].flatMap((test) => ofRun.map((fact) => ({ ...fact, test }))));
  expect(coveredSummary({ facts })?.counts).toEqual({ restarts: 1200, membershipChanges: 0 });
  const [seen, never, limits] = coveredLines({ facts });
  expect(qualificationsOf(tallyOf([], [...facts]))).toEqual([]);
  expect(seen).toBe("The passing runs covered 1,200 restarts");
  expect(never).toBe("Never happened in the passing runs: membership changes (define AddMember)");
  expect(limits).toContain("the servers use neither hashicorp/raft nor etcd-io/raft");
  expect(limits).toContain("never lost (cgo: example.org/sqlite)");
});

const hooks = { library: "etcd-io/raft", unchecked: ["Log Members"], whyIncomplete: undefined };
const cluster = (methods: string[], more = {}) => ({ system: { methods }, ...more });

it.each([
  ["a limit of the library", { hooks }, [], false],
  ["hooks that do not fit", {}, [{ whyUnhooked: "they do not fit" }], true],
  ["a second node", { hooks: { ...hooks, whyIncomplete: "there are two" } }, [], true],
  ["no State", { hooks, cluster: cluster([]) }, [], true],
  ["no hash", { hooks, cluster: cluster(["State"], { hasHashes: false }) }, [], true],
  ["neither hooks nor Leads", { cluster: cluster(["State"]) }, [], true],
  ["a Raft of its own", { cluster: cluster(["State", "Leads"]) }, [], false],
])("decides whether %s turns a check off", (_, run, binaries, isOff) => {
  const facts = coveredFacts(run as Parameters<typeof coveredFacts>[0], binaries, true);
  const kinds = qualificationsOf(tallyOf([], facts)).map(({ kind }) => kind);
  expect(kinds).toEqual(isOff ? ["checksOff"] : []);
});

it("does not miss invariants that the user has skipped", () => {
  const facts = coveredFacts({}, [{ whyUnhooked: "they do not fit" }], false);
  expect(qualificationsOf(tallyOf([], facts))).toEqual([]);
});

it("says nothing for other kinds of tests", () => {
  expect(coveredLines({ facts: new Facts() })).toEqual([]);
  expect(coveredSummary({ facts: new Facts() })).toBeUndefined();
});
