import { expect, it, vi } from "vitest";
import { compareReplicas } from "../../src/replicas/compare.ts";
import { type Cell, Replicas } from "../../src/replicas/replica.ts";
import { SuspectFields } from "../../src/replicas/suspects.ts";

/**
 * Each script is a replica. `c3` applies the command at index 3, and `r3` restores a snapshot.
 * `n=1` is a write of the applier, and `n~1` one of a handler. `S0` makes it a restart of S0.
 */
function compare(scripts: readonly string[], names: string[] = [], file?: string) {
  const replicas = new Replicas(String);
  if (file) replicas.unread.set(file, { type: "os.File", isOnDisk: true });
  let event = 0;
  const now = () => ({ event: ++event, atMs: event, place: `kv.go:${event}` });
  for (const [position, script] of scripts.entries()) {
    const replica = replicas.start({ server: script.startsWith("S0") ? 0 : position }, now());
    replica.log = "log";
    const cells = new Map<string, Cell>();
    for (const [, name = "", operator, number] of script.matchAll(/([a-z.[\]]+)([=~]?)(\d+)/g)) {
      const value = Number(number);
      if (operator === "") {
        if (name === "c") replica.reach(value - 1);
        replica.begin({ kind: name === "c" ? "command" : "restore", index: value, spot: now() });
        continue;
      }
      if (!cells.has(name)) cells.set(name, replicas.newCell(name, ["KV", ...name.split(".")]));
      const writer = operator === "=" ? "applier" : "other";
      replica.change(cells.get(name)!, value, value, { writer, spot: now() });
    }
  }
  return compareReplicas(replicas, names, "typescript");
}

it.each([
  ["an ID", "me=1 c1 c2", "me=2 c1 c2"],
  ["waiting requests", "c1 w.[a]~5 c2 w.[a]=0 c3", "c1 c2 c3"],
  ["an index that is not restored", "c1 last=1 c2 last=2 c3", "r2 c3"],
  ["a value that the next command overwrites", "c1 term=7 c2 c3", "r1 c2 term=7 c3"],
  ["a replica that lags", "c1 n=5 c2 n=6 c3", "c1 n=5 c2"],
])("does not report %s", (_, ...scripts) => {
  expect(compare(scripts).findings).toEqual([]);
});

it("does not fail a service that hands its commands to another goroutine, and says so", () => {
  expect(compare(["c1 n~5 c2", "c1 c2 n~5"], ["n"])).toMatchObject({
    failures: [],
    named: [{ name: "n", isCompared: false }],
    limits: ["no field was found that the applier changes"],
  });
});

it("names a counter that it takes for the index, and compares it on request", () => {
  const scripts = ["me=1 c1 n=1 c2 n=2 c3", "me=2 c1 n=1 c2 n=2 c3"];
  expect(compare(scripts)).toMatchObject({
    compared: [],
    limits: [expect.stringContaining("look local (KV.n; --check-fields")],
  });
  expect(compare(scripts, ["n"])).toMatchObject({ compared: ["KV.n"], limits: [] });
});

it("lets a state on a disk be ahead after a restart, and ignores the offsets of its store", () => {
  const scripts = ["c1 n=5 db.end=8 c2 n=6 c3", "S0 n=6 c1 c2 c3", "c1 n=5 db.end=9 c2"];
  expect(compare(scripts).findings).toHaveLength(2);
  expect(compare(scripts, [], "KV.db.file").findings).toEqual([]);
});

it.each([
  ["r1 n=6 c2", "the snapshot has a value that S0 got only at index 2, so look where it was made"],
  ["c1 n=5 c2 n=6 r1 n=5 c3", "S1 had received index 2 before that snapshot"],
])("explains the snapshot in %s", (script, fact) => {
  const [found] = compare(["c1 n=5 c2 n=6 c3", script]).findings;
  expect(found!.facts).toEqual([fact]);
  expect(found!.steps.at(-1)!.text).toMatch(/^S1 restored a snapshot up to index 1/);
});

it("blames a command, and not a restore after which the replicas agreed", () => {
  const { failures } = compare(["c1 n=5 c2 n=6 c3", "r1 n=5 c2 n=7 c3"], ["n"]);
  expect(failures).toMatchObject([
    {
      id: { check: "replica-field", rule: "command", component: "KV.n" },
      reason: "The replicas differ after index 2: KV.n is 7 at S1, but 6 at S0.",
    },
  ]);
});

it("blames the replica whose handler has written a named field", () => {
  const [found] = compare(["c1 c2 n=5 n~6 c3", "c1 c2 n=5 c3"], ["n"]).findings;
  expect(found!.steps.at(-1)!.text).toContain("S0 changed n outside its applier");
});

it("takes a counter that was lost for state, although it once equalled the index", () => {
  const { findings } = compare(["c1 n=1 c2 n=2 c3", "r1 c2 n=1 c3"]);
  expect(findings).toMatchObject([{ field: "KV.n" }]);
});

it("reports a confirmed difference in each run, and repeats only the first", async () => {
  const differing = compare(["c1 n=5 c2", "c1 n=6 c2"]);
  const suspects = new SuspectFields();
  const repeat = vi.fn(async () => differing);
  await suspects.confirm(differing, repeat);
  expect((await suspects.confirm(differing, repeat)).findings).toHaveLength(1);
  expect(repeat).toHaveBeenCalledOnce();
});
