import fc from "fast-check";
import { expect, it } from "vitest";
import { CheckWorld } from "../support/check-world.ts";

/** One step of a cluster in which S0 leads term 1 throughout. */
interface Step {
  readonly what: "start" | "replicate" | "commit" | "apply" | "commit and apply";
  readonly server: number;
}

/** The state of the cluster, by server: number of entries, commitIndex. */
interface ClusterState {
  readonly logs: readonly number[];
  readonly commits: readonly number[];
}

const commandAt = (index: number) => 100 + index;

/** Executes the steps. `applied` is called after each event in which a command was applied. */
function execute(
  world: CheckWorld,
  steps: readonly Step[],
  applied: (server: number, index: number, state: ClusterState) => void,
): void {
  world.bootAll();
  const logs = world.shown.map(() => 0);
  const commits = world.shown.map(() => 0);
  const applies = world.shown.map(() => 0);
  world.event(0, (leader) => Object.assign(leader, { role: "leader", currentTerm: 1 }));
  for (const { what, server } of steps) {
    if (world.violation !== undefined) return;
    if (what === "start") {
      const index = ++logs[0]!;
      world.event(0, (leader) => {
        leader.terms.push(1);
        world.start(0, commandAt(index), index, 1);
      });
    } else if (what === "replicate") {
      if (server === 0) continue;
      logs[server] = logs[0]!;
      replicate(world, server, logs[0]!);
    } else {
      const index = what === "commit" ? logs[server]! : applies[server]! + 1;
      if (index === 0 || index > logs[server]!) continue;
      world.event(server, (shown) => {
        if (what !== "commit") world.apply(server, index, commandAt(index));
        if (what !== "apply") commits[server] = Math.max(commits[server]!, index);
        shown.commitIndex = commits[server]!;
      });
      if (what === "commit") continue;
      applies[server] = index;
      applied(server, index, { logs, commits });
    }
  }
}

function replicate(world: CheckWorld, to: number, count: number): void {
  const entries = Array.from({ length: count }, (_, i) => ({ term: 1, command: commandAt(i + 1) }));
  const args = { term: 1, leaderId: 0, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 };
  let call: ReturnType<typeof world.send>;
  world.event(0, () => {
    call = world.send(0, "AppendEntries", args);
  });
  world.event(to, (follower) => {
    world.arrive(to, call);
    Object.assign(follower, { currentTerm: 1, terms: [0, ...entries.map(({ term }) => term)] });
  });
}

it("Commit Before Apply finds the same first violation as its definition", () => {
  const runs = 400;
  const found = { withInspect: 0, withoutInspect: 0, none: 0 };
  const step = fc.record({
    what: fc.constantFrom<Step["what"][]>(
      "start",
      "replicate",
      "replicate",
      "commit",
      "apply",
      "commit and apply",
    ),
    server: fc.nat(4),
  });
  fc.assert(
    fc.property(
      fc.array(step, { minLength: 4, maxLength: 20, size: "max" }),
      fc.subarray([0, 1, 2, 3, 4]),
      (steps, withoutInspect) => {
        // These steps also commit on minorities, which would be reported first.
        const skippedInvariants = ["Durable Quorum"];
        const world = new CheckWorld({ servers: 5, withoutInspect, skippedInvariants });
        const inspects = (server: number) => !withoutInspect.includes(server);
        let expected: number | undefined;
        execute(world, steps, (server, index, { logs, commits }) => {
          const isCommitted = inspects(server)
            ? commits.some((commitIndex, other) => inspects(other) && commitIndex >= index)
            : 2 * logs.filter((lastIndex) => lastIndex >= index).length > logs.length;
          if (isCommitted || expected !== undefined) return;
          expected = world.simulation.events;
          found[inspects(server) ? "withInspect" : "withoutInspect"]++;
        });
        const { violation } = world;
        expect(violation && world.simulation.events, world.found).toBe(expected);
        if (expected === undefined) found.none++;
        else expect(violation!.details.property).toBe("Commit Before Apply");
      },
    ),
    { numRuns: runs, seed: 1 },
  );
  for (const count of Object.values(found)) expect(count).toBeGreaterThan(runs / 10);
});
