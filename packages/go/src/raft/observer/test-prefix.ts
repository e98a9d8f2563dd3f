// Finds out for how long a test lets its nodes run as one cluster with fixed members. What a test
// does later cannot excuse an earlier violation, so the reports up to there can still be checked.
import { functionOf } from "@raft-stress/go-output";
import type { StateReport, Write } from "./report-types.ts";
import { isWithin } from "./reports.ts";
import { StateTranslation } from "./translation.ts";

/** The beginning of a run. */
export interface RunPrefix {
  readonly reports: readonly StateReport[];
  /** Why the later reports are left out. It continues "because ...". */
  readonly whyCut?: string | undefined;
}

export const severalGroups = "the nodes cannot be told apart as the members of one Raft group";
export const changingMembers = "the membership may change";

export const isWrite = (report: StateReport) => report.kind === "write";

export const isByLeader = (report: StateReport): report is Write =>
  isWrite(report) && report.role === "leader" && report.term > 0;

/** Also leaves out how a node releases its state when it stops for good. */
export function untilInterference({ reports: given, whyCut }: RunPrefix): RunPrefix {
  const reports: StateReport[] = [];
  const previous = new Map<number, Write>();
  const released = new Set<number>();
  for (const report of given) {
    if (!("server" in report)) continue;
    const { server } = report;
    if (report.kind === "process") {
      previous.delete(server);
      released.delete(server);
    }
    const before = previous.get(server);
    if (isWrite(report)) previous.set(server, report);
    if (isWrite(report) && before !== undefined && changesState(before, report)) {
      if (isByHand(before, report))
        return { reports, whyCut: "the test sets a node's state itself" };
      if (isReset(before, report)) released.add(server);
      if (released.has(server) && !isWithin(stopName, report))
        return { reports, whyCut: "a node is reset in place" };
    }
    if (!released.has(server)) reports.push(report);
  }
  return { reports, whyCut };
}

const lengthOf = ({ from, entries }: Write) => from + entries.length;

/** The list of peers has no hooks, so its change is reported with some unrelated statement. */
function changesState(before: Write, write: Write): boolean {
  return (
    write.term !== before.term ||
    write.vote !== before.vote ||
    write.role !== before.role ||
    write.commit !== before.commit ||
    write.snapshot !== before.snapshot ||
    write.from !== lengthOf(before) ||
    write.entries.length > 0 ||
    write.members === before.members
  );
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

const stopName = /^(?:stop|kill|crash|shutdown|close)$/i;
const startName = /^(?:(?:re)?start|recover)$/i;

function isReset(before: Write, write: Write): boolean {
  const losesTerm = write.term < before.term;
  if (losesTerm && write.stack.some(({ file }) => file.endsWith("_test.go"))) return true;
  const losesState = losesTerm || (lengthOf(before) > 1 && lengthOf(write) <= 1);
  return losesState && (isWithin(stopName, write) || isWithin(startName, write));
}

/** Takes a new node with the ID of an earlier one for a restart of the same server. */
export function withRestarts(given: RunPrefix, ids: ReadonlyMap<number, string>) {
  const reports: StateReport[] = [];
  const serverOfNode: number[] = [];
  /** By server. */
  const currentNodes: number[] = [];
  const result = (whyCut?: string) => ({
    reports,
    whyCut,
    servers: currentNodes.length,
    serverOfNode,
  });
  let hasLeader = false;
  for (const report of given.reports) {
    if (!("server" in report)) continue;
    if (report.kind === "several") return result("the test makes more than 32 nodes");
    const node = report.server;
    if (report.kind === "process") {
      const known = currentNodes.findIndex((it) => ids.has(it) && ids.get(it) === ids.get(node));
      if (known < 0 && hasLeader) return result(ids.has(node) ? newNode : unnamedNode);
      if (known >= 0 && !hasLeader) return result(severalGroups);
      serverOfNode[node] = known < 0 ? node : known;
      currentNodes[serverOfNode[node]] = node;
    }
    const server = currentNodes.indexOf(node);
    if (server >= 0) reports.push(server === node ? report : { ...report, server });
    else if (isWrite(report)) return beforeSuccessor(result(sharedId), serverOfNode[node]!);
    hasLeader ||= isByLeader(report);
  }
  return result(given.whyCut);
}

const newNode = "a new node appears after the first election";
const unnamedNode = "a node starts after the first election, and no field for its ID was found";
const sharedId = "two running nodes have one ID";

/** What seemed to be a restart of the server may have been the start of another group. */
function beforeSuccessor<Cut extends RunPrefix>(prefix: Cut, server: number): Cut {
  const { reports } = prefix;
  const starts = reports.filter((it) => it.kind === "process" && it.server === server);
  return { ...prefix, reports: reports.slice(0, reports.indexOf(starts[1]!)) };
}

/** Followers are left out, because one that is starting or stopping may have no peers. */
export function untilMembersChange(prefix: RunPrefix): RunPrefix {
  /** By server, its latest write and the position of its update's first one. */
  const updates = new Map<number, { readonly start: number; readonly latest: Write }>();
  let members: number | undefined;
  for (const [i, report] of prefix.reports.entries()) {
    if (!("server" in report)) continue;
    const update = updates.get(report.server);
    if (isWrite(report)) updates.set(report.server, { start: update?.start ?? i, latest: report });
    else updates.delete(report.server);
    if (report.kind !== "settled" || update?.latest.role !== "leader") continue;
    members ??= update.latest.members;
    if (update.latest.members !== members)
      return { reports: prefix.reports.slice(0, update.start), whyCut: changingMembers };
  }
  return prefix;
}

export function untilEmptyRestart(prefix: RunPrefix, servers: number): RunPrefix {
  const used = new Set<number>();
  /** By server, the position of its latest start. */
  const starts = new Map<number, number>();
  const emptyStarts: number[] = [];
  /** A Raft that is bootstrapped may begin in a later term than 0. */
  let initialTerm: number | undefined;
  const translation = new StateTranslation(servers, { log: "it is not needed" }, undefined, {
    write() {},
    event(event) {
      if (event.type !== "settled") return;
      initialTerm ??= event.term;
      if (event.term > initialTerm) used.add(event.server);
      else if (event.isFirst && used.has(event.server)) emptyStarts.push(starts.get(event.server)!);
    },
  });
  for (const [i, report] of prefix.reports.entries()) {
    if (report.kind === "process") starts.set(report.server, i);
    translation.take(report);
  }
  if (emptyStarts.length === 0) return prefix;
  return {
    reports: prefix.reports.slice(0, Math.min(...emptyStarts)),
    whyCut: "a node restarts without any state, so it may belong to a new cluster",
  };
}
