import { Buffer } from "node:buffer";
import type { ApplyMessage, Raft } from "@raft-stress/raft/api";
import { type Expectation, TestFailure } from "../sim/errors.ts";
import type { LabSnapshot, ServiceLogs } from "./service-log.ts";
import { snapshotIndexOf } from "./snapshot-index.ts";

/** Applies the messages that one incarnation of a server delivers, in order. */
export interface Applier {
  /**
   * `raft`: undefined until the server's MakeRaft has returned. Throws a TestFailure if the message
   * violates a rule of the lab, such as the order of indices.
   */
  apply(message: ApplyMessage, raft: Raft | undefined): void;
  /** The highest applied index. Initially the index of the persisted snapshot, or 0. */
  readonly lastApplied: number;
}

/** When the service takes snapshots. */
export interface SnapshotPolicy {
  /**
   * A snapshot is taken at each index n where n + 1 is a multiple of this. Infinity disables
   * snapshots.
   */
  readonly snapshotInterval: number;
}

/** As in the MIT lab, which takes snapshots at the indices 9, 19, 29 and so on. */
export const labSnapshots: SnapshotPolicy = { snapshotInterval: 10 };

/**
 * The service for lab parts A to C, which only records commands. Gaps are an error. Delivering a
 * command twice is not.
 */
export function plainApplier(server: number, logs: ServiceLogs): Applier {
  return {
    lastApplied: 0,
    apply(message) {
      // Snapshots are ignored, as in the MIT lab.
      if (message.type === "command") applyInOrder(server, logs, message.index, message.command);
    },
  };
}

/** Returns the failure for a delivered message that breaks a rule of the lab. */
function applyFailure(server: number, message: string, details: Expectation): TestFailure {
  return new TestFailure(`S${server} ${message}`, { ...details, server, aspect: "safety" });
}

function applyInOrder(server: number, logs: ServiceLogs, index: number, command: unknown): void {
  if (index < 1) {
    throw applyFailure(server, `applied index ${index}; the first index is 1`, {
      cause: "a server applied an index below 1",
      expected: "index 1 or above",
      seen: `index ${index}`,
    });
  }
  if (index > 1 && !logs.has(server, index - 1)) {
    throw applyFailure(server, `applied ${logs.nameOf(index)} before ${logs.nameOf(index - 1)}`, {
      cause: "a server applied out of order",
      symptom: { kind: "appliedOutOfOrder" },
      expected: `${logs.nameOf(index - 1)} first`,
      seen: logs.nameOf(index),
    });
  }
  logs.apply(server, index, command);
}

/** Called with each snapshot before Raft.snapshot(). */
export type SnapshotListener = (index: number, snapshot: Uint8Array) => void;

/**
 * The service for lab part D, which records commands and regularly passes a snapshot of them to
 * Raft. Gaps and repetitions are errors.
 */
export class SnapshotApplier implements Applier {
  readonly #server: number;
  readonly #logs: ServiceLogs;
  readonly #policy: SnapshotPolicy;
  readonly #onSnapshot: SnapshotListener | undefined;
  #lastApplied = 0;
  /**
   * The JSON text of the commands up to index `#written`. Reused for the next snapshot, which
   * begins with the same commands.
   */
  #text = emptySlot;
  #written = 0;

  /**
   * `saved` is the persisted snapshot, or empty if there is none. The first command must follow it.
   * `policy` is read at each command, so it may change.
   */
  constructor(
    server: number,
    logs: ServiceLogs,
    saved: Uint8Array,
    policy: SnapshotPolicy = labSnapshots,
    onSnapshot?: SnapshotListener,
  ) {
    this.#server = server;
    this.#logs = logs;
    this.#policy = policy;
    this.#onSnapshot = onSnapshot;
    if (saved.length > 0) this.#restore(saved, undefined);
  }

  apply(message: ApplyMessage, raft: Raft | undefined): void {
    if (message.type === "snapshot") this.#restore(message.snapshot, message.index);
    else this.#applyCommand(message.index, message.command, raft);
  }

  #applyCommand(index: number, command: unknown, raft: Raft | undefined): void {
    if (index !== this.#lastApplied + 1) {
      throw applyFailure(
        this.#server,
        `applied ${this.#logs.nameOf(index)}, expected ${this.#lastApplied + 1}`,
        {
          cause: "a server applied out of order",
          symptom: { kind: "appliedOutOfOrder" },
          expected: this.#logs.nameOf(this.#lastApplied + 1),
          seen: this.#logs.nameOf(index),
        },
      );
    }
    applyInOrder(this.#server, this.#logs, index, command);
    this.#lastApplied = index;
    if ((index + 1) % this.#policy.snapshotInterval === 0) this.takeSnapshot(raft);
  }

  /** Passes a snapshot of all applied commands to Raft. */
  takeSnapshot(raft: Raft | undefined): void {
    const index = this.#lastApplied;
    while (this.#written < index)
      this.#text += `,${JSON.stringify(this.#logs.at(this.#server, ++this.#written)) ?? "null"}`;
    const snapshot = encoder.encode(`[${index},${this.#text}]`);
    const { snapshots } = this.#logs;
    if (!snapshots.has(index)) {
      const commands = this.#logs.upTo(this.#server, index);
      snapshots.set(index, { index, commands, text: this.#text, bytes: Buffer.from(snapshot) });
    }
    this.#onSnapshot?.(index, snapshot);
    raft?.snapshot(index, snapshot);
  }

  get lastApplied(): number {
    return this.#lastApplied;
  }

  /** `deliveredIndex` is the message's index, or undefined for the persisted snapshot. */
  #restore(bytes: Uint8Array, deliveredIndex: number | undefined): void {
    const cached = this.#logs.snapshots.get(snapshotIndexOf(bytes));
    const isCached = cached !== undefined && Buffer.compare(cached.bytes, bytes) === 0;
    const { index, commands, text } = isCached ? cached : decodeSnapshot(bytes, this.#server);
    if (deliveredIndex !== undefined && deliveredIndex !== index) {
      throw applyFailure(
        this.#server,
        `delivered a snapshot as of ${this.#logs.nameOf(deliveredIndex)} that was taken at ` +
          this.#logs.nameOf(index),
        {
          cause: "a snapshot was delivered with a wrong index",
          expected: this.#logs.nameOf(index),
          seen: this.#logs.nameOf(deliveredIndex),
        },
      );
    }
    this.#logs.replace(this.#server, commands);
    this.#lastApplied = index;
    this.#text = text;
    this.#written = commands.length - 1;
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** The JSON text of slot 0, which is empty because indices begin at 1. */
const emptySlot = "null";

function decodeSnapshot(bytes: Uint8Array, server: number): LabSnapshot {
  const json = decoder.decode(bytes);
  let parts: unknown;
  try {
    parts = JSON.parse(json);
  } catch {
    parts = undefined;
  }
  if (!Array.isArray(parts) || !Number.isSafeInteger(parts[0])) {
    throw applyFailure(
      server,
      `delivered a snapshot of ${bytes.length} bytes that cannot be read`,
      {
        cause: "a snapshot cannot be read",
        expected: "the bytes that were passed to Raft.snapshot()",
        seen: `${bytes.length} other bytes`,
      },
    );
  }
  const text = json.slice(json.indexOf(",") + 1, json.lastIndexOf("]"));
  return { index: parts[0] as number, commands: parts.slice(1), text, bytes };
}
