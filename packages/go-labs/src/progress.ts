// Finds out when a test that ran out of time last made progress. Heartbeats and retries continue
// until the limit, so most of such a run shows nothing new, and need not be recorded.

import type { Report } from "@raft-stress/engine/run/reader";
import { type Checkpoint, type Detected, type Hang, isHang } from "@raft-stress/results";

/** Enough for an election and several attempts after it. */
const fruitlessMs = 4000;
const checkpointEveryMs = 1000;

/** A note on a call of a clerk; see `raftStressMarkOperation` in notes.go. */
export const isOperationMark = (note: Buffer) => note[0] === 2;

/** The tester starts or stops a server, takes a step of a plan, or fails. */
const testerAction = /^\["(?:make|kill|stop|plan|failed)"/;
const actionOrCommand = new RegExp(`${testerAction.source}|^\\["received"`);
const linkChange = /^\["enable"/;

/**
 * A test makes progress when the tester acts, or when one of its calls of a clerk begins or
 * returns. Applied commands count only without clerks, because retries are committed too.
 */
export class Progress {
  /** By goroutine. A clerk may call other clerks, and only the outermost call counts. */
  readonly #openCalls = new Map<string, { readonly sinceMs: number; depth: number }>();
  readonly #disabledEnds = new Set<number>();
  #hasClerks = false;
  #lastMs = 0;
  readonly #checkpoints: Checkpoint[] = [];
  readonly #current = { untilMs: checkpointEveryMs, event: 0, hash: 0 };

  take(report: Report, atMs: number, event: number): void {
    this.#advance(atMs, event);
    if (typeof report === "string") {
      // Texts are not hashed, because they have addresses.
      if ((this.#hasClerks ? testerAction : actionOrCommand).test(report)) this.#lastMs = atMs;
      else if (linkChange.test(report)) this.#takeLink(report, atMs);
    } else {
      let { hash } = this.#current;
      for (let i = 0; i < report.length; i++) hash = mix(hash, report[i]!);
      this.#current.hash = hash;
    }
  }

  /** A new link is no progress, because a sharded clerk gets one for each attempt. */
  #takeLink(report: string, atMs: number): void {
    const [, end, isEnabled] = JSON.parse(report) as [string, number, boolean];
    const wasEnabled = !this.#disabledEnds.has(end);
    if (isEnabled !== wasEnabled) this.#lastMs = atMs;
    if (isEnabled) this.#disabledEnds.delete(end);
    else this.#disabledEnds.add(end);
  }

  mark(note: Buffer, atMs: number, event: number): void {
    this.#advance(atMs, event);
    this.#hasClerks = true;
    const [kind, goroutine = ""] = note.toString("latin1", 1).split(" ");
    const call = this.#openCalls.get(goroutine) ?? { sinceMs: atMs, depth: 0 };
    const wasOpen = call.depth > 0;
    call.depth += kind === "begin" ? 1 : -1;
    const isOpen = call.depth > 0;
    if (isOpen !== wasOpen) this.#lastMs = atMs;
    if (isOpen) this.#openCalls.set(goroutine, call);
    else this.#openCalls.delete(goroutine);
  }

  /** One for the end of each second that has a report. */
  get checkpoints(): readonly Checkpoint[] {
    return [...this.#checkpoints, { ...this.#current }];
  }

  /** Returns undefined unless the run has gone on without progress. */
  hangOf(failure: Detected, endMs: number): Hang | undefined {
    if (!isHang(failure)) return undefined;
    const { waitedSinceMs } = failure;
    const isLongAgo = (ms: number) => ms < endMs / 2;
    // Within a call of a clerk, the test may only be waiting for its latest attempt.
    const waitMs = waitedSinceMs ?? 0;
    const blockedMs = this.#openCalls.size === 0 || isLongAgo(waitMs) ? waitMs : 0;
    const ofTest = this.#hangSince(Math.max(this.#lastMs, blockedMs));
    if (ofTest !== undefined) return ofTest;
    // One clerk may be stuck while others continue.
    const stuck = [...this.#openCalls.values()].findLast(({ sinceMs }) => isLongAgo(sinceMs));
    return stuck && this.#hangSince(Math.max(stuck.sinceMs, blockedMs));
  }

  #hangSince(sinceMs: number): Hang | undefined {
    const later = this.#checkpoints.filter(({ untilMs }) => untilMs >= sinceMs + fruitlessMs);
    const [explained, recorded] = later;
    return explained && recorded && { sinceMs, explained, recorded };
  }

  #advance(atMs: number, event: number): void {
    const current = this.#current;
    if (atMs >= current.untilMs) {
      this.#checkpoints.push({ ...current });
      current.untilMs = (Math.floor(atMs / checkpointEveryMs) + 1) * checkpointEveryMs;
    }
    current.event = event;
    current.hash = mix(mix(current.hash, event), Math.round(atMs * 1e6));
  }
}

function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1);
  return product ^ (product >>> 15);
}
