// Reads the records of a run that notes only its branches; see runtime/library/runtime/branches.go.
import type { Branch, BranchTrace, BranchVisit, RunFailure } from "@raft-stress/harness/failure";
import { shownPath } from "@raft-stress/harness/results";
import { moduleFrames } from "../verdict/frames.ts";
import { type ExecutionRecord, recordParser } from "./records.ts";

/** Only stalls and slow lines have records. A late start, for example, can take this long. */
const unrecordedDelaysMs = 5;
const newline = 10;

const goroutineOf = ({ process, goroutine }: ExecutionRecord) => `${process} ${goroutine}`;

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
    const records = this.#records.slice(0, end?.position);
    const ofTests = records.filter(({ callers }) =>
      callers.some(({ name }) => name === "testing.tRunner"),
    );
    const testGoroutines = new Set([...ofTests, ...(end ? [end] : [])].map(goroutineOf));
    // Each process notes a branch once.
    const visits = new Map<string, BranchVisit>();
    let delayedMs = unrecordedDelaysMs;
    for (const record of records) {
      if (record.kind === "+delay") delayedMs += record.delayNs / 1e6;
      if (record.kind !== "+branch") continue;
      const { event, atMs, site } = record;
      const branch = this.#branchOf(record);
      const isOfTest = site.branch.isInTest === true && testGoroutines.has(goroutineOf(record));
      if (!visits.has(branch.id))
        visits.set(branch.id, { branch, event, atMs, delayedMs, isOfTest });
    }
    return { visits: [...visits.values()], endMs: end?.atMs ?? virtualMs };
  }

  /** The program may have recovered from earlier panics. */
  #recordOf({ kind }: RunFailure): ExecutionRecord | undefined {
    if (kind === "panic") return this.#records.findLast((record) => record.kind === "panic");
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
