// The timeline of a plain Go test.

import type { RunEnd } from "@raft-stress/engine/run/runner";
import { isViolation, type RunFailure } from "@raft-stress/results";
import {
  entryAt,
  type Origin,
  type Scope,
  type Timeline,
  type Value,
  windowAt,
} from "@raft-stress/timeline";
import { testerEntry } from "@raft-stress/timeline/trace";
import { raftLayoutOf, type StateLayout } from "../raft/state-layout.ts";
import { CodeTimeline } from "../recorder/code-timeline.ts";
import { stateOfNode } from "../recorder/node-states.ts";
import type { ExecutionRecord } from "../recorder/records.ts";
import type { Mark } from "../recorder/timeline-recorder.ts";
import type { WantedRecords } from "../recorder/wanted-records.ts";

const unobservedTopics =
  "SEND RECV ANSW REPL DROP CALL RETN PROP APPL CMIT SAVE PERS DISK SNAP FALT HEAL".split(" ");

const keyOf = ({ group, server }: Origin) => `${group} ${server}`;

/**
 * Adds the nodes of a Raft, and the call that has failed the test. The timeline goes on after that
 * call, because what a flaky test has missed often happens a moment later.
 */
export class PlainTimeline {
  readonly #code: CodeTimeline;
  readonly #layout: StateLayout | undefined;
  /** By node, its latest role and term. */
  readonly #states = new Map<number, string>();
  /** By `keyOf`, what has last happened to each node of any process. */
  readonly #nodes = new Map<string, "start" | "stop">();
  #firstFailure: Mark | undefined;

  constructor(scope: Scope, layout: StateLayout | undefined) {
    this.#layout = layout;
    this.#code = new CodeTimeline(scope, {
      actorOf: ({ server, process }) => ({
        server: server?.me ?? testerEntry,
        group: process === 0 ? undefined : `P${process}`,
      }),
      holderOf: (_, object) => object["#node"] ?? testerEntry,
      onNode: (origin, node, fields) => this.#addState(origin, node, fields),
    });
  }

  /** Adds all or part of a record. */
  add(part: Buffer, atMs: number, event: number): void {
    const { recorder } = this.#code;
    const record = recorder.parse(part, atMs, event);
    if (record === undefined) return;
    if (record.process !== 0 && record.kind !== "+exit") recorder.showGroups();
    const origin = this.#code.take(record);
    if (origin === undefined) return;
    // Tests of assertions fail a T of their own, which has no name.
    if (record.kind === "+fail" && record.test !== "" && record.process === 0)
      this.#firstFailure ??= recorder.mark(origin);
    this.#followNodes(record, origin);
  }

  #followNodes(record: ExecutionRecord, origin: Origin): void {
    if (record.kind === "+node") {
      // A child process has one node, which needs no number.
      const server = record.object["#node"] ?? testerEntry;
      const text = `a new ${record.object["#object"]} is used for the first time`;
      this.#changeNode({ ...origin, server }, "start", text);
    } else if (record.kind === "begin" && this.#nodes.has(keyOf(origin))) {
      const kind = /start|run/i.test(record.method) ? "start" : "stop";
      this.#changeNode(origin, kind, `${record.method}() is called`);
    } else if (record.kind === "+exit" && this.#nodes.has(keyOf(origin))) {
      this.#changeNode({ ...origin, goroutine: undefined }, "stop", "its process has ended");
      this.#code.recorder.restart(origin);
    }
  }

  #changeNode(origin: Origin, kind: "start" | "stop", text: string): void {
    if (this.#nodes.get(keyOf(origin)) === kind) return;
    this.#nodes.set(keyOf(origin), kind);
    const entry = entryAt(origin, kind === "start" ? "BOOT" : "KILL", text);
    this.#code.recorder.add({ ...entry, detail: { kind, servers: [origin.server] } });
  }

  wantedAt(event: number): WantedRecords {
    return this.#code.recorder.wantedAt(event);
  }

  finish(run: RunEnd, output: string, verdict: RunFailure | undefined): Timeline {
    const { recorder } = this.#code;
    // A violation has its own events, so the timeline marks where the test itself has failed.
    const own = isViolation(verdict) ? verdict.further : undefined;
    const failure = own?.find(({ kind }) => kind === "failed") ?? verdict;
    const call = failure?.kind === "failed" ? this.#firstFailure : undefined;
    recorder.addEnd(run, output, failure, call ?? recorder.panicOf(output, failure));
    const layout = this.#layout && raftLayoutOf(this.#layout);
    const lastEvent = call && run.lastEvent;
    return { ...this.#code.result(), isPlainTest: true, layout, unobservedTopics, lastEvent };
  }

  #addState({ event, atMs }: Origin, server: number, fields: Value): void {
    const state = this.#layout && stateOfNode(this.#layout, fields);
    if (state === undefined) return;
    const { recorder } = this.#code;
    const key = `${state.role} ${state.currentTerm}`;
    const isFirst = !this.#states.has(server);
    if (this.#states.get(server) === key) return;
    this.#states.set(server, key);
    // A window begins with a reading of each node, which is no change of its state.
    const [start = 0] = windowAt(recorder.scope, event) ?? [];
    if (isFirst && start > 0 && recorder.scope.query === undefined) return;
    recorder.add({ event, atMs, server, topic: "STAT", content: state, detail: state });
  }
}
