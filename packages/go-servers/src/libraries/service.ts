// Translates the reports of a library about the application on top of it.
import { moduleFrames } from "@raft-stress/go-output";
import type { Restore, ServiceEvent } from "../service-events.ts";
import { type LibraryReport, type LibraryReports, reportKinds } from "./reports.ts";

const textOf = (bytes: readonly number[]) => Buffer.from(bytes).toString();

export function serviceEventsOf(reports: LibraryReports): readonly ServiceEvent[] {
  // With several nodes in a process or a rewritten log, an index may stand for different entries.
  if (reports.all.some(({ kind }) => kind === reportKinds.unsupported)) return [];
  const events: ServiceEvent[] = [];
  const restores = new Map<number, Restore>();
  for (const report of reports.ofService) {
    const { kind, server, values } = report;
    const event = eventOf(report);
    if (event !== undefined) events.push(event);
    if (event?.kind === "restore") restores.set(server, event);
    if (kind === reportKinds.restored) restores.get(server)!.result = {};
    if (kind === reportKinds.restoreFailed)
      restores.get(server)!.result = { error: textOf(values) };
  }
  return events;
}

function eventOf(report: LibraryReport): ServiceEvent | undefined {
  const { kind, server, atMs, engineEvent, values, stack } = report;
  const where = { server, atMs, engineEvent, frame: moduleFrames(stack)[0] };
  const [first = 0, ...rest] = values;
  switch (kind) {
    case reportKinds.proposing:
      return { ...where, kind: "proposal", hash: first, command: String.fromCharCode(...rest) };
    case reportKinds.applying:
      return { ...where, kind: "apply", index: first };
    case reportKinds.restoring:
      return { ...where, kind: "restore", index: first, bytes: rest[0] };
    default:
      return undefined;
  }
}

/** A library without I/O never calls the application, so this counts the snapshots that it got. */
export function countRestores({ all, ofService }: LibraryReports, doesIo: boolean): number {
  if (doesIo) return ofService.filter(({ kind }) => kind === reportKinds.restored).length;
  const started = new Set<number>();
  let count = 0;
  for (const { kind, server, values } of all) {
    if (kind === reportKinds.snapshot) count++;
    if (kind !== reportKinds.boot) continue;
    // A snapshot at index 1 is the usual way to give a new cluster its members.
    const snapshotIndex = values[6]!;
    if (started.has(server) && snapshotIndex > 1) count++;
    started.add(server);
  }
  return count;
}

/** Returns why the library could not be made to take a snapshot, if it has said so. */
export function whyNoSnapshot({ ofService }: LibraryReports): string | undefined {
  const report = ofService.find(({ kind }) => kind === reportKinds.noSnapshot);
  return report && textOf(report.values);
}
