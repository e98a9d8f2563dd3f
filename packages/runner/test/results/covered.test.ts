import { invariantKeys } from "@raft-stress/results";
import { Facts } from "@raft-stress/results/facts";
import { expect, it } from "vitest";
import {
  coveredFacts,
  missedInvariantFacts,
} from "../../../go-servers/src/subject/covered-facts.ts";
import { runnableClusterTests } from "../../../go-servers/src/subject/select-cluster.ts";
import { namedTest } from "../../../processes/src/target.ts";
import { coveredLines, coveredSummary } from "../../src/results/qualifications/covered.ts";
import { missedInvariantLines } from "../../src/results/qualifications/invariants.ts";
import { qualificationsOf } from "../../src/results/qualifications/list.ts";
import { emptyTally, tallyOf } from "../../src/results/tally.ts";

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
const cluster = (methods: string[], more = {}) => ({
  calls: new Map(),
  system: { methods },
  ...more,
});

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

it("gives one reason for each announced invariant that no run has checked", () => {
  const announced = ["oneVote", "stableStorage", "commitRule"] as const;
  const tally = emptyTally([namedTest("go", "A")]);
  const checkCounts = invariantKeys.map((key) => Number(key === "oneVote"));
  Object.assign(tally.tests[0]!, { checkCounts });
  const ownRaft = { isRead: true, gaps: [], notes: [] };
  const withGap = { ...ownRaft, whyOff: { commitRule: "the peers changed" } };
  for (const run of [{}, { checkCounts, ownRaft }, { checkCounts, ownRaft: withGap }])
    for (const fact of missedInvariantFacts(announced, run)) tally.facts.add(fact);
  expect(missedInvariantLines(tally)).toEqual([
    "1 invariant not checked, because the peers changed: Commit Rule",
    "1 invariant not checked, because no run had an event to check: Stable Storage",
  ]);
});

it.each([
  { hasHooks: true, checksState: false, notice: /needs State, or --check-state/ },
  { hasHooks: true, checksState: true, notice: /^$/ },
  { hasHooks: false, checksState: true, notice: /needs State$/ },
])("says what comparing replicas needs: %o", ({ hasHooks, checksState, notice }) => {
  const file = { path: "cluster_test.go", tests: [], conflictingTests: [] };
  const system = { servers: 3, methods: ["Transfer"], hasHooks };
  const lines: string[] = [];
  runnableClusterTests(
    file as never,
    system as never,
    [namedTest("go", "A")],
    checksState,
    (line) => lines.push(line),
  );
  expect(lines.join()).toMatch(notice);
});
