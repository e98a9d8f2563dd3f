// Decides whether the nodes of a lab or a plain test are one cluster with fixed members, and how to
// read their state. There is no trial run, so the run itself must show that. Where it leaves a
// doubt, the result is a reason that continues "because ...".
import { functionOf } from "../../verdict/frames.ts";
import { confirmReading, type StateReading } from "./confirmation.ts";
import { isNobody } from "./image.ts";
import { type StateReport, StateReports, type Write } from "./reports.ts";
import { electionsIn, type Sample, samplesOf } from "./samples.ts";
import type { TestReports } from "./test-reports.ts";
import { StateTranslation } from "./translation.ts";

export interface TestCluster {
  readonly servers: number;
  readonly reading: StateReading;
  /** A restarted node has the number of the one that it replaces. */
  readonly reports: readonly StateReport[];
  /** By the node of a plain test, its server. */
  readonly serverOfNode?: readonly number[];
}

/** Timers drive a cluster, whereas a unit test takes its nodes from step to step without them. */
const minClusterMs = 10;

const severalGroups = "the nodes cannot be told apart as the servers of one Raft group";
const changingMembers = "the membership may change";
const unconfirmed = "no field of the state was found";

const isWrite = (report: StateReport) => report.kind === "write";

/** `groups` has the number of servers of each group that the lab's tester has started. */
export function labCluster(
  { states }: TestReports,
  groups: readonly number[],
): TestCluster | string {
  const [servers = 0] = groups;
  if (groups.length > 1) return "the test has several Raft groups";
  const problem = commonProblem(states);
  if (problem !== undefined) return problem;
  if (states.all.some((it) => isWrite(it) && it.server >= servers)) return severalGroups;
  const reading = readingOf(states, servers);
  if (typeof reading === "string") return reading;
  // All servers of a lab are voters from the start.
  const { majority: _, ...gaps } = reading.gaps;
  return { servers, reading: { ...reading, gaps, isJoined: false }, reports: states.all };
}

/** `idleMs` is the virtual time for which all goroutines have waited. */
export function plainCluster(observed: TestReports, idleMs: number): TestCluster | string {
  if (observed.hasChildProcesses) return "the test has nodes in child processes";
  const problem = unitTestProblem(observed.states, idleMs) ?? commonProblem(observed.states);
  if (problem !== undefined) return problem;
  const merged = withRestarts(observed);
  if (typeof merged === "string") return merged;
  const { states, servers, serverOfNode } = merged;
  if (servers === 1) return "the test has only one node";
  const reading = readingOf(states, servers);
  if (typeof reading === "string") return reading;
  // Only the votes show which nodes belong together.
  if (reading.gaps.vote !== undefined) return reading.gaps.vote;
  const samples = samplesOf(states);
  if (hasSeparateElectorates(samples)) return severalGroups;
  if (reading.isJoined || hasChangingMembers(samples)) return changingMembers;
  if (serverOfNode.length > servers && restartsEmpty(states, servers))
    return "a node restarts without any state, so it may belong to a new cluster";
  const gaps = { ...reading.gaps };
  if (samples.every(({ members }) => members === 0))
    gaps.majority = "no list of a node's peers was found";
  if (hasPreparedLogs(states)) gaps.log = "the logs have entries before the first election";
  return { servers, reading: { ...reading, gaps }, reports: states.all, serverOfNode };
}

function commonProblem({ all, isFull }: StateReports): string | undefined {
  if (isFull) return "a run has too many writes";
  if (all.some(({ kind }) => kind === "several")) return severalGroups;
  const writes = all.filter(isWrite);
  if (writes.length === 0) return "the test uses no Raft node";
  const previous = new Map<number, Write>();
  for (const report of all) {
    if (report.kind === "process") previous.delete(report.server);
    if (!isWrite(report)) continue;
    const before = previous.get(report.server);
    previous.set(report.server, report);
    if (before === undefined) continue;
    if (isByHand(before, report)) return "the test sets a node's state itself";
    if (isReset(before, report)) return "a node is reset in place";
  }
  return writes.some(({ role }) => role === "leader") ? undefined : "no node becomes a leader";
}

/** A test may assign a field, or call a method such as becomeLeader that is not exported. */
function isByHand(before: Write, { stack, role }: Write): boolean {
  const test = stack.findIndex(({ file }) => file.endsWith("_test.go"));
  if (test <= 0) return test === 0;
  const called = stack[test - 1]!;
  const isInternal = /\)\.[a-z]\w*$/.test(called.name);
  const isSetter = /^(?:set|become)[A-Z]/i.test(functionOf(called));
  return isSetter || (isInternal && role === "leader" && before.role !== "leader");
}

const lifecycleName = /^(?:(?:re)?start|stop|kill|crash|shutdown|close|recover)$/i;

function isReset(before: Write, write: Write): boolean {
  const hasEntries = ({ from, entries }: Write) => from + entries.length > 1;
  const losesTerm = write.term < before.term;
  if (losesTerm && write.stack.some(({ file }) => file.endsWith("_test.go"))) return true;
  const losesState = losesTerm || (hasEntries(before) && !hasEntries(write));
  return losesState && write.stack.some((frame) => lifecycleName.test(functionOf(frame)));
}

function unitTestProblem({ all }: StateReports, idleMs: number): string | undefined {
  const first = all.find(isWrite);
  const last = all.findLast(isWrite);
  if (first === undefined || last === undefined) return undefined;
  const isBrief = Math.min(idleMs, last.atMs - first.atMs) < minClusterMs;
  return isBrief ? "hardly any time passes, as in a unit test" : undefined;
}

function readingOf(states: StateReports, servers: number): StateReading | string {
  const reading = confirmReading(states, { servers, isJoinedByTest: false, failover: "worked" });
  if (reading === undefined) return unconfirmed;
  const { log, gaps } = reading;
  if (gaps.role !== undefined) return "a run does not confirm the fields for the role and the term";
  // With faults, no commit may reach the end of a log, which then seems to be numbered from 0.
  const isLogCertain = log !== undefined && log.commitShift + log.initialCommit === 0;
  return {
    ...reading,
    gaps: {
      ...(gaps.vote && { vote: "a run does not show who votes for whom" }),
      ...(gaps.majority && { majority: "a node takes part in no election, and may be a learner" }),
      ...(!isLogCertain && { log: "a run does not show how a log is stored and numbered" }),
    },
  };
}

/** Takes a new node with the ID of an earlier one for a restart of the same server. */
function withRestarts({ states: given, ids }: TestReports) {
  const states = new StateReports(() => []);
  states.root = given.root;
  Object.assign(states.fields, given.fields);
  const serverOfNode: number[] = [];
  /** By server. */
  const currentNodes: number[] = [];
  let hasLeader = false;
  for (const report of given.all) {
    if (!("server" in report)) continue;
    const node = report.server;
    if (report.kind === "process") {
      const known = currentNodes.findIndex((it) => ids.has(it) && ids.get(it) === ids.get(node));
      if (known < 0 && hasLeader) return "a new node appears after the first election";
      if (known >= 0 && !hasLeader) return severalGroups;
      serverOfNode[node] = known < 0 ? node : known;
      currentNodes[serverOfNode[node]] = node;
    }
    const server = currentNodes.indexOf(node);
    if (server >= 0) states.all.push({ ...report, server });
    else if (isWrite(report)) return severalGroups;
    hasLeader ||= isWrite(report) && report.role === "leader" && report.term > 0;
  }
  return { states, servers: currentNodes.length, serverOfNode };
}

/** Reports whether two leaders are not connected by any chain of votes. */
function hasSeparateElectorates(samples: readonly Sample[]): boolean {
  const candidacies = samples.filter(({ role, vote }) => role !== "follower" && !isNobody(vote));
  const candidates = new Map(candidacies.toReversed().map(({ vote, server }) => [vote, server]));
  const parents = new Map<number, number>();
  const groupOf = (server: number): number => {
    const parent = parents.get(server) ?? server;
    return parent === server ? server : groupOf(parent);
  };
  for (const { server, vote, hasVoted } of samples) {
    const candidate = candidates.get(vote);
    if (hasVoted && candidate !== undefined) parents.set(groupOf(server), groupOf(candidate));
  }
  return new Set(electionsIn(samples).map(({ server }) => groupOf(server))).size > 1;
}

/** Followers are left out, because one that is starting or stopping may have no peers. */
function hasChangingMembers(samples: readonly Sample[]): boolean {
  const leaders = samples.filter(({ role }) => role === "leader");
  return new Set(leaders.map(({ members }) => members)).size > 1;
}

function restartsEmpty({ all }: StateReports, servers: number): boolean {
  const used = new Set<number>();
  let isEmpty = false;
  const translation = new StateTranslation(servers, { log: "it is not needed" }, undefined, {
    write() {},
    event(event) {
      if (event.type !== "settled") return;
      if (event.term > 0) used.add(event.server);
      else isEmpty ||= event.isFirst && used.has(event.server);
    },
  });
  for (const report of all) translation.take(report);
  return isEmpty;
}

function hasPreparedLogs({ all }: StateReports): boolean {
  const election = all.findIndex((it) => isWrite(it) && it.role === "leader" && it.term > 0);
  return all
    .slice(0, election)
    .some((it) => isWrite(it) && it.entries.some(({ term }) => term > 0));
}
