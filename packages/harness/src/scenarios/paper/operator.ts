import { checkStartResult } from "../../cluster/shape.ts";
import { membersText } from "../../invariants/facts/members.ts";
import type { Servers } from "../../sim/sim-event.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { livenessBoundMs, livenessLimit } from "../beyond/liveness.ts";
import { expectProgress } from "../lab/expect.ts";

/** Asks every leader to change the members. Returns whether one uses them within `limitMs`. */
export function tryChange(phase: FaultPhase, voters: Servers, learners: Servers, limitMs: number) {
  const { lab, random } = phase;
  const wanted = membersText({ voterSets: [voters], learners });
  lab.step(`change the members to ${wanted}`);
  // A Raft may support only changes of one voter.
  const inOneStep = random.chance(50);
  let isDone = false;
  const visit = (server: number) => {
    const raft = lab.cluster.raft(server)!;
    if (!raft.getState().isLeader) return;
    const present = raft.inspect!().members!;
    const ask = (next: Servers) => {
      const others = learners.filter((learner) => !next.includes(learner));
      return checkStartResult(server, raft.changeMembers!(next, others), "changeMembers()");
    };
    if (membersText(present) === wanted) isDone = true;
    else if (!inOneStep || !ask(voters).isLeader) ask(oneStep(present.voterSets.at(-1)!, voters));
  };
  const visitAll = () => lab.cluster.visit(lab.allServers(), visit).then(() => isDone);
  return lab.waitUntil(visitAll, limitMs);
}

/** Changes the members. Fails the test if that takes too long. */
export async function change(phase: FaultPhase, voters: Servers, learners: Servers = []) {
  const isDone = await tryChange(phase, voters, learners, livenessBoundMs);
  const expected = `a leader that uses ${membersText({ voterSets: [voters], learners })}`;
  expectProgress(isDone, "noMemberChange", `the members did not change ${livenessLimit}`, expected);
}

/** Returns voters that differ from the present ones in at most one server. */
export function oneStep(present: Servers, wanted: Servers): Servers {
  const added = wanted.find((server) => !present.includes(server));
  const removed = present.find((server) => !wanted.includes(server));
  return added === undefined ? present.filter((server) => server !== removed) : [...present, added];
}
