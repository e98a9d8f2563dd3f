import { type ServerList, serverNames } from "@raft-stress/timeline";
import { defaultPace } from "../../cluster/apply-channel.ts";
import type { Acceptance } from "../../cluster/cluster.ts";
import { cutOutbound, type Links } from "../../net/links.ts";
import { TestFailure } from "../../sim/errors.ts";
import { progressOf } from "../lab/agreement.ts";
import { expect } from "../lab/expect.ts";
import { electionTimeoutMs, type Lab } from "../lab/lab.ts";
import { type DurationRange, FaultPhase, highestTerm, leaderOf } from "./fault-phase.ts";

/**
 * The time limit for a healed majority to elect a leader, and again to agree on a command. A
 * correct Raft needs a fraction of it. The margin allows for election timeouts of up to a second,
 * candidates that cannot win, calls that fail only after 7 s, and leaders that go back one term per
 * request to find the last common entry.
 */
export const livenessBoundMs = 20 * electionTimeoutMs;

/** The liveness bound as it appears in reports. */
export const livenessLimit = `within ${livenessBoundMs / 1000} s`;

/** The time after which a command is proposed again, because its leader may have been replaced. */
const retryMs = 2 * electionTimeoutMs;
const pollMs = 20;

/**
 * A healed majority has a stable leader if at least one of `periods` periods sees at most
 * `maxNewTerms` new terms. One period is not enough: a late reply from a server outside the
 * majority can have a much higher term, and a leader that receives it steps down.
 */
const stability = { periodMs: 4 * electionTimeoutMs, maxNewTerms: 3, periods: 4 };

/**
 * Builds a test script that injects faults and then requires a healed majority to make progress.
 * `finalCheck` comes after that, so it does not change the runs that fail earlier.
 */
export function withProgress(
  duration: DurationRange,
  faults: (phase: FaultPhase) => Promise<void>,
  finalCheck?: (phase: FaultPhase) => Promise<void>,
): (lab: Lab) => Promise<void> {
  return async (lab) => {
    const phase = new FaultPhase(lab, duration);
    await faults(phase);
    await phase.join();
    await checkProgress(phase);
    if (finalCheck) await finalCheck(phase);
  };
}

/**
 * The final phase of a test of part 2P. It picks a random majority and clears all its faults. The
 * majority must elect a leader, agree on commands and keep its leader. It receives no message from
 * the other servers: without pre-vote, a server that sends but does not receive can prevent
 * progress for ever.
 */
export async function checkProgress(phase: FaultPhase): Promise<void> {
  const { lab } = phase;
  const majority = pickMajority(phase);
  lab.step(
    `${serverNames(majority)} of ${lab.servers} servers are healed: they must elect a leader and ` +
      "agree",
  );
  await heal(phase, majority);
  await checkLeaderElected(phase, majority);
  await checkAgreement(phase, majority);
  await checkLeaderStays(phase, majority);
  const lastIndex = await checkAgreement(phase, majority);
  checkNoIndexSkipped(lab, majority, lastIndex);
}

/** Draws a majority. In half of the runs it has the smallest possible size. */
function pickMajority({ lab, random }: FaultPhase): number[] {
  const smallest = Math.floor(lab.servers / 2) + 1;
  const size = random.chance(50) ? smallest : random.between(smallest, lab.servers);
  return random.shuffled(lab.allServers()).slice(0, size).toSorted();
}

/**
 * Clears all faults on the network and on the `healed` servers. Each other server is crashed,
 * paused, disconnected, or can receive but not send.
 */
export async function heal(phase: FaultPhase, healed: ServerList): Promise<void> {
  const { lab, random } = phase;
  phase.cancelCrashPoints();
  const { cluster } = lab;
  const { network } = cluster;
  network.reliable = true;
  network.longDelays = false;
  network.longReordering = false;
  network.oldMessages.setLateness(undefined);
  for (const server of lab.allServers()) cluster.setSaveTime(server, 0);
  let links: Links | undefined;
  for (const server of lab.allServers()) {
    if (healed.includes(server)) continue;
    const state = random.pick(["crashed", "paused", "disconnected", "cannot send"]);
    if (state === "crashed") await phase.crash(server);
    else if (state === "paused") cluster.pause(server);
    else if (state === "disconnected") lab.disconnect(server);
    else {
      const inboundOnly = cutOutbound(lab.servers, server);
      links = links === undefined ? inboundOnly : links.and(inboundOnly);
    }
  }
  phase.setLinks(links);
  for (const server of healed) {
    cluster.resume(server);
    cluster.setClockRate(server, 1);
    cluster.setApplyTime(server, defaultPace.applyUs / 1000);
    await phase.boot(server);
    if (!lab.cluster.isConnected(server)) lab.connect(server);
  }
}

/** `leaders` are the servers that may lead the majority. */
export async function checkLeaderElected(
  phase: FaultPhase,
  majority: ServerList,
  leaders = majority,
): Promise<void> {
  const hasLeader = async () => leaderOf(await phase.states(leaders)) !== undefined;
  expect(await phase.lab.waitUntil(hasLeader, livenessBoundMs), () => ({
    cause: `a healed majority elected no leader ${livenessLimit}`,
    expected: `a leader among ${serverNames(majority)}`,
    seen: "none",
    aspect: "progress",
  }));
}

/** Waits until the whole majority has applied a new command. Returns its index. */
export async function checkAgreement(
  phase: FaultPhase,
  majority: ServerList,
  leaders = majority,
): Promise<number> {
  const { lab } = phase;
  const { logs } = lab.cluster;
  const command = phase.newCommand();
  const deadlineMs = lab.simulation.nowMs + livenessBoundMs;
  const attempts: Acceptance[] = [];
  while (lab.simulation.nowMs < deadlineMs) {
    const accepted = await propose(lab, leaders, command);
    if (accepted === undefined) {
      await lab.sleep(pollMs);
      continue;
    }
    attempts.push(accepted);
    const { index } = accepted;
    const nextAttemptMs = lab.simulation.nowMs + retryMs;
    while (lab.simulation.nowMs < Math.min(nextAttemptMs, deadlineMs)) {
      if (
        majority.every((server) => logs.has(server, index)) &&
        lab.cluster.logs.committed(index).command === command
      )
        return index;
      await lab.sleep(pollMs);
    }
  }
  const missed = { command, attempts, count: majority.length, among: majority };
  const cause = `a healed majority did not agree on a new command ${livenessLimit}`;
  const seen = progressOf(lab.cluster, missed);
  const expected = `${command} applied by ${serverNames(majority)}`;
  throw new TestFailure(`${cause}: ${seen}`, { cause, expected, seen, aspect: "progress" });
}

/** Proposes a command to each of some servers. Returns the call that their leader accepted. */
async function propose(lab: Lab, servers: ServerList, command: number) {
  let accepted: Acceptance | undefined;
  await lab.cluster.visit(servers, (server) => {
    const { index, term, isLeader } = lab.cluster.callStart(server, command);
    // A leader of an older term also accepts the command until it steps down.
    if (isLeader && term > (accepted?.term ?? -1)) accepted = { server, index, term };
  });
  return accepted;
}

/** Fails if the term keeps increasing although there are no faults. */
export async function checkLeaderStays(phase: FaultPhase, majority: ServerList): Promise<void> {
  const { lab } = phase;
  let before = 0;
  let after = highestTerm(await phase.states(majority));
  for (let period = 0; period < stability.periods; period++) {
    before = after;
    await lab.sleep(stability.periodMs);
    after = highestTerm(await phase.states(majority));
    if (after - before <= stability.maxNewTerms) return;
  }
  throw TestFailure.of({
    cause: "leadership is unstable in a healed majority",
    expected: `at most ${stability.maxNewTerms} new terms in ${stability.periodMs / 1000} s`,
    seen: `terms ${before} to ${after} among ${serverNames(majority)}`,
    aspect: "progress",
  });
}

/**
 * Fails unless the whole majority has applied the same commands at all indices up to `lastIndex`.
 */
export function checkNoIndexSkipped(lab: Lab, majority: ServerList, lastIndex: number): void {
  const { logs } = lab.cluster;
  for (let index = 1; index <= lastIndex; index++) {
    lab.cluster.logs.committed(index);
    const missing = majority.find((server) => !logs.has(server, index));
    expect(missing === undefined, () => ({
      cause: "a server of a healed majority has skipped an index",
      expected: `indices 1 to ${lastIndex} applied by ${serverNames(majority)}`,
      seen: `S${missing} without ${index}`,
      server: missing!,
    }));
  }
}
