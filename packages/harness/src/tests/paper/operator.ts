import type { Members } from "@raft-stress/raft/api";
import { checkStartResult } from "../../cluster/shape.ts";
import { membersText } from "../../invariants/facts/members.ts";
import type { Servers } from "../../sim/sim-event.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { livenessBoundMs, livenessLimit } from "../beyond/liveness.ts";
import { expect } from "../lab/expect.ts";

/**
 * Asks every leader to change the members, until one has done so. Returns whether a leader uses the
 * new members within `limitMs`.
 */
export function tryChange(
  { lab, random }: FaultPhase,
  voters: Servers,
  learners: Servers = [],
  limitMs = livenessBoundMs,
): Promise<boolean> {
  const { cluster } = lab;
  const members = { voterSets: [voters], learners };
  const wanted = membersText(members);
  lab.step(`change the members to ${wanted}`, { kind: "members", wanted: members });
  // A Raft may support only changes of one voter.
  const inOneStep = random.chance(50);
  return lab.waitUntil(async () => {
    let isDone = false;
    await cluster.visit(lab.allServers(), (server) => {
      const raft = cluster.raft(server)!;
      if (!raft.getState().isLeader) return;
      const present = raft.inspect!().members!;
      const ask = (next: Servers) => {
        const others = learners.filter((learner) => !next.includes(learner));
        return checkStartResult(server, raft.changeMembers!(next, others), "changeMembers()");
      };
      if (membersText(present) === wanted) isDone = true;
      else if (!inOneStep || !ask(voters).isLeader) ask(nextVoters(present, voters));
    });
    return isDone;
  }, limitMs);
}

/** Changes the members. Fails the test if that takes too long. */
export async function change(
  phase: FaultPhase,
  voters: Servers,
  learners: Servers = [],
): Promise<void> {
  const isDone = await tryChange(phase, voters, learners);
  const membersOf = (server: number) => phase.lab.cluster.raft(server)?.inspect?.().members;
  const textOf = (members?: Members) => (members === undefined ? "down" : membersText(members));
  expect(isDone, () => ({
    cause: `the members did not change ${livenessLimit}`,
    expected: `a leader that uses ${membersText({ voterSets: [voters], learners })}`,
    seen: phase.lab
      .allServers()
      .map((server) => `S${server} ${textOf(membersOf(server))}`)
      .join("; "),
    aspect: "progress",
  }));
}

/** Returns voters that differ from the present ones in at most one server. */
function nextVoters({ voterSets }: Members, wanted: Servers): Servers {
  const present = voterSets.at(-1)!;
  const added = wanted.find((server) => !present.includes(server));
  if (added !== undefined) return [...present, added];
  const removed = present.find((server) => !wanted.includes(server));
  return present.filter((server) => server !== removed);
}
