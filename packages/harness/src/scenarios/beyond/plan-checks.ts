// The steps of a plan that demand something. Each first ends the faults that would excuse a Raft,
// so a correct one passes every plan, whichever steps are left out of it.
import type { ServerList } from "@raft-stress/timeline";
import { Links } from "../../net/links.ts";
import { expect } from "../lab/expect.ts";
import { electionTimeoutMs } from "../lab/lab.ts";
import { highestTerm } from "./fault-phase.ts";
import type { PlanInterpreter } from "./interpreter.ts";
import { checkAgreement, checkLeaderElected, livenessBoundMs, livenessLimit } from "./liveness.ts";

/** Ends the faults of some servers. Their links to the others work both ways or not at all. */
async function mend(plan: PlanInterpreter, servers: ServerList): Promise<void> {
  const { lab, phase } = plan;
  plan.calm();
  const isOpen = (a: number, b: number) =>
    (servers.includes(a) && servers.includes(b)) || plan.areLinked(a, b);
  if (lab.cluster.network.links !== undefined)
    phase.setLinks(servers.length === lab.servers ? undefined : new Links(lab.servers, isOpen));
  for (const server of servers) {
    lab.cluster.resume(server);
    await phase.boot(server);
  }
}

/** Demands that a majority applies a new command. Returns the command's index. */
export async function agree(plan: PlanInterpreter, majority = plan.lab.allServers()) {
  const { lab, phase } = plan;
  await mend(plan, majority);
  // A candidate that reaches a part of the majority can get its votes again and again. The paper
  // does not prevent that, so of the other servers only leaders stay connected.
  let isAgreed = majority.length === lab.servers;
  void lab.background("disconnecting candidates", async () => {
    for (; !isAgreed; await lab.sleep(100)) {
      const states = await phase.states();
      const isKept = (it: number) => isAgreed || majority.includes(it) || !!states[it]?.isLeader;
      plan.keepLinks((a, b) => isKept(a) && isKept(b));
    }
  });
  await checkLeaderElected(phase, majority, lab.allServers());
  const index = await checkAgreement(phase, majority, lab.allServers());
  isAgreed = true;
  return index;
}

/** Returns the leader after an agreement of all servers, unless it has just stepped down. */
async function agreedLeader(plan: PlanInterpreter) {
  await agree(plan);
  return plan.phase.leader();
}

/** Heartbeats must bring all servers as far as their leader (§5.3). */
async function catchUp(plan: PlanInterpreter): Promise<void> {
  const { lab, phase } = plan;
  const { cluster } = lab;
  await mend(plan, lab.allServers());
  let lag: { readonly server: number; readonly index: number } | undefined;
  await lab.waitUntil(async () => {
    // A new leader does not know yet of all that is committed (§8).
    const leader = await phase.leader();
    const index = leader ? cluster.lastApplied(leader.server) : 0;
    const server = cluster.servers.find((it) => index > 0 && !cluster.logs.has(it, index));
    lag = server === undefined ? undefined : { server, index };
    return leader !== undefined && lag === undefined;
  }, livenessBoundMs);
  expect(lag === undefined, () => ({
    cause: "a follower did not catch up while no command was proposed",
    expected: `${cluster.logs.nameOf(lag!.index)} applied by S${lag!.server} ${livenessLimit}`,
    seen: cluster.logs.nameOf(cluster.lastApplied(lag!.server)),
    server: lag!.server,
    aspect: "progress",
  }));
}

/** The reply to a leader's next heartbeat has the later term of a server that it reaches (§5.1). */
async function stepDown(plan: PlanInterpreter): Promise<void> {
  const { lab, phase } = plan;
  plan.calm();
  const states = await phase.states();
  for (const [server, state] of states.entries()) {
    const term = highestTerm(states.filter((_, other) => plan.areLinked(server, other)));
    if (!state?.isLeader || term <= state.term) continue;
    const hasSteppedDown = async () => {
      const now = (await phase.states([server]))[server];
      return !now?.isLeader || now.term > state.term;
    };
    expect(await lab.waitUntil(hasSteppedDown, livenessBoundMs), () => ({
      cause: "a leader did not step down in a later term",
      symptom: { kind: "noStepDown" },
      expected: `S${server} to step down, because a server that it reaches was in term ${term}`,
      seen: `a leader of term ${state.term}, ${livenessBoundMs / 1000} s later`,
      server,
    }));
  }
}

/** Only requests of the current leader may put off an election (Figure 2). */
async function flood(plan: PlanInterpreter): Promise<void> {
  const { lab, phase } = plan;
  const { oldMessages } = lab.cluster.network;
  await agree(plan);
  oldMessages.stopSampling();
  const oldTerm = highestTerm(await phase.states());
  const restartLeader = async () => {
    await phase.restartLeader(() => 0);
    return (await agreedLeader(plan))?.term ?? 0;
  };
  if ((await restartLeader()) <= oldTerm) return;
  let isOver = false;
  void lab.background("requests of older terms", async () => {
    for (; !isOver; await lab.sleep(40))
      for (const server of lab.allServers()) oldMessages.replay(3, server);
  });
  await restartLeader();
  isOver = true;
}

const idleMs = 2 * electionTimeoutMs;

/** Returns the calls and bytes that the servers send during `action`. */
async function trafficOf({ lab }: PlanInterpreter, action: () => Promise<unknown>) {
  const { network } = lab.cluster;
  const [calls, bytes] = [network.totalCalls, network.totalBytes];
  await action();
  return { calls: network.totalCalls - calls, bytes: network.totalBytes - bytes };
}

/** Returns undefined if the leader changes meanwhile. */
async function idleTraffic(plan: PlanInterpreter) {
  const leader = await agreedLeader(plan);
  await plan.lab.sleep(500);
  const traffic = await trafficOf(plan, () => plan.lab.sleep(idleMs));
  const isStable = leader !== undefined && (await plan.phase.leader())?.term === leader.term;
  return isStable ? { ...leader, ...traffic } : undefined;
}

/** A leader that sends more in its third term still has the timers of its earlier ones. */
async function heartbeats(plan: PlanInterpreter): Promise<void> {
  const { lab } = plan;
  const first = await idleTraffic(plan);
  if (first === undefined) return;
  const { server } = first;
  for (const next of [lab.wrap(server + 1), server, lab.wrap(server + 1), server]) {
    await plan.elect([next]);
    await agree(plan);
  }
  const later = await idleTraffic(plan);
  expect(later?.server !== server || later.calls <= 1.5 * first.calls + lab.servers, () => ({
    cause:
      "a leader that is elected again sends more heartbeats (timers of its earlier terms may " +
      "still be running)",
    symptom: { kind: "tooManyIdleRpcs" },
    expected: `about ${first.calls} requests in ${idleMs / 1000} s, as in its earlier term`,
    seen: `${later!.calls} from S${server}`,
    server,
    aspect: "economy",
  }));
}

/** More than a request without entries and its reply have. */
const bytesPerCall = 1000;
/** Heartbeats to four peers every 50 ms come to a quarter of this. */
const maxIdleBytes = 120_000;

function checkBytes(when: string, bytes: number, maxBytes: number): void {
  expect(bytes <= maxBytes, () => ({
    cause: `too many RPC bytes ${when}`,
    symptom: { kind: "tooManyBytes" },
    expected: `at most ${maxBytes} bytes`,
    seen: `${bytes} bytes`,
    aspect: "economy",
  }));
}

/** Neither an idle leader nor a new one may send the log to followers that have it. */
async function economy(plan: PlanInterpreter): Promise<void> {
  const { lab, largeCommandBytes: logBytes } = plan;
  const former = await idleTraffic(plan);
  if (former === undefined || logBytes === 0 || lab.cluster.snapshotInterval < Infinity) return;
  checkBytes("while nothing happened", former.bytes, maxIdleBytes);
  const { calls, bytes } = await trafficOf(plan, async () => {
    await plan.elect([lab.wrap(former.server + 1)]);
    await agree(plan);
  });
  // A leader in between may have added a no-op, and its successor may back up by a whole term.
  if (highestTerm(await plan.phase.states()) > former.term + 2) return;
  const when = "for a new leader whose followers had the whole log";
  checkBytes(when, bytes, logBytes + calls * bytesPerCall);
}

export const planChecks = { agree, catchUp, stepDown, flood, heartbeats, economy };
export type CheckVerb = keyof typeof planChecks;
