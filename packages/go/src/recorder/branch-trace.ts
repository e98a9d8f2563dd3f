// Reads the records of a run that notes only its branches; see runtime/library/runtime/branches.go.

import { isDependencyFrame, isGoFrame, moduleFrames } from "@raft-stress/go-output";
import {
  type Branch,
  type BranchTrace,
  type BranchVisit,
  type RunFailure,
  shownPath,
} from "@raft-stress/results";
import { type ExecutionRecord, isPanicOfTestedCode, recordParser } from "./records.ts";

/** Only stalls and slow lines have records. A late start, for example, can take this long. */
const unrecordedDelaysMs = 5;
const newline = 10;

const goroutineOf = ({ process, goroutine }: ExecutionRecord) => `${process} ${goroutine}`;

/** Returns the last decision of the goroutine that fails a test, if its function does that. */
function assertionOf(records: readonly ExecutionRecord[], failure: ExecutionRecord) {
  const last = records
    .filter((record) => record.kind === "+branch")
    .filter((record) => goroutineOf(record) === goroutineOf(failure))
    .findLast(({ site }) => site.branch.decision !== undefined);
  if (last === undefined) return undefined;
  const { name } = moduleFrames(last.callers)[0] ?? {};
  // A helper may leave the report to another one, but an assertion library decides by itself.
  const callers = failure.callers.filter((frame) => !isGoFrame(frame));
  const depth = callers.findIndex((frame) => frame.name === name);
  const isOwnCheck = depth !== -1 && !callers.slice(0, depth).some(isDependencyFrame);
  return isOwnCheck && last.site.branch.isInTest ? last : undefined;
}

/**
 * Leaves out what TestMain does after the tests, such as to check `code != 0`. An example fails
 * without a record that would end the trace before that.
 */
function untilTestsEnd(records: readonly ExecutionRecord[]): readonly ExecutionRecord[] {
  const isBelow = (pattern: RegExp, { callers }: ExecutionRecord) =>
    callers.some(({ name }) => pattern.test(name));
  const isInTest = (record: ExecutionRecord) => isBelow(/^testing\./, record);
  const start = records.findIndex(isInTest);
  const end = records.findIndex(
    (record, i) => i > start && !isInTest(record) && isBelow(/\.TestMain$/, record),
  );
  return start === -1 || end === -1 ? records : records.slice(0, end);
}

export class BranchRecords {
  readonly #parse = recordParser();
  readonly #records: ExecutionRecord[] = [];
  readonly #parts: Buffer[] = [];
  readonly #shownPaths = new Map<string, string>();

  /** Adds all or part of a record. */
  add(part: Buffer, atMs: number, event: number): void {
    this.#parts.push(Buffer.from(part));
    if (part.at(-1) !== newline) return;
    const json = Buffer.concat(this.#parts.splice(0)).toString();
    this.#records.push(this.#parse(json, { position: this.#records.length, event, atMs }));
  }

  trace(failure: RunFailure | undefined, virtualMs = 0): BranchTrace {
    const end = failure && this.#recordOf(failure);
    const records = untilTestsEnd(this.#records.slice(0, end?.position));
    const ofTests = records.filter(({ callers }) =>
      callers.some(({ name }) => name === "testing.tRunner"),
    );
    const testGoroutines = new Set([...ofTests, ...(end ? [end] : [])].map(goroutineOf));
    const assertion = end?.kind === "+fail" ? assertionOf(records, end) : undefined;
    // Each process notes a branch once.
    const visits = new Map<string, BranchVisit>();
    let delayedMs = unrecordedDelaysMs;
    for (const record of records) {
      if (record.kind === "+delay" || record.kind === "+lateTimer")
        delayedMs += record.delayNs / 1e6;
      if (record.kind !== "+branch") continue;
      const { event, atMs, site } = record;
      const branch = this.#branchOf(record);
      const isOfTest = site.branch.isInTest === true && testGoroutines.has(goroutineOf(record));
      const visit = { branch, event, atMs, delayedMs, isOfTest };
      if (visits.has(branch.id)) continue;
      visits.set(branch.id, record === assertion ? { ...visit, isAssertion: true } : visit);
    }
    return { visits: [...visits.values()], endMs: end?.atMs ?? virtualMs };
  }

  /** The program may have recovered from earlier panics. */
  #recordOf({ kind }: RunFailure): ExecutionRecord | undefined {
    if (kind === "panic") return this.#records.findLast(isPanicOfTestedCode);
    // Tests of assertions fail a T of their own, which has no name.
    return this.#records.find((record) => record.kind === "+fail" && record.test !== "");
  }

  #branchOf({ site, callers, isTrue }: ExecutionRecord<"+branch">): Branch {
    const path = moduleFrames(callers)[0]?.file ?? "";
    const file = this.#shownPaths.get(path) ?? shownPath(path);
    this.#shownPaths.set(path, file);
    const { decision } = site.branch;
    return {
      id: `${file} ${site.at} ${isTrue}`,
      decision: decision === undefined ? undefined : `${file} ${decision}`,
      place: `${file}:${site.line}`,
      function: site.function.name,
      condition: isTrue === undefined ? undefined : { text: site.sources![0]!, isTrue },
    };
  }
}
