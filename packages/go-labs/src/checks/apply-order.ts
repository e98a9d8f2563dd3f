import { evidence, InvariantViolation, type Moment } from "@raft-stress/checks/invariants";
import type { ViolationReport } from "@raft-stress/go/raft";
import { invariants } from "@raft-stress/results";

/** A command or a snapshot that a service has taken from its apply channel. */
export interface Delivery extends Moment {
  readonly server: number;
  readonly index: number;
  readonly isSnapshot: boolean;
}

/** What one instance of a server has delivered since its start. */
interface Deliveries {
  /** The deliveries that the next command may follow: the last command, and later snapshots. */
  positions: readonly Delivery[];
  /** Until its first command, the service may have read a newer snapshot from the Persister. */
  hasCommand?: true;
  /** Whether it has sent a message of unknown meaning, and whether that was its last one. */
  unknown?: "earlier" | "last";
}

/** Limits the work for a command with an absurd index. */
const maxSkipped = 1000;

/**
 * Checks Apply Order on a lab's apply channels. Unlike the harness's check, this one sees neither
 * the log nor what the service does with a snapshot, so it allows every design that the courses do:
 *
 * - A command must have a higher index than the previous command and than any snapshot since. After
 *   an older snapshot, the commands may continue from either index, as in the course's tester. With
 *   CondInstallSnapshot, only the previous command counts. Any index may follow a message of
 *   another kind, which may be a snapshot in the lab's own format.
 * - A skipped index is a violation only if another server of the group delivers a command there.
 * - Gaps are not checked while a snapshot may have gone unnoticed: before a server's first command,
 *   after a message of another kind or an RPC that is not in the paper, and between the group's
 *   first InstallSnapshot and its first SnapshotValid.
 */
export class ApplyOrderCheck {
  checked = 0;
  isEnabled = true;
  /** Whether the lab has CondInstallSnapshot, so that a delivered snapshot may have no effect. */
  mayRefuseSnapshots = false;
  /** Whether the group has an RPC that is not in the paper, and so may carry a snapshot. */
  hasOtherRequests = false;
  hasSentSnapshot = false;
  #hasDeliveredSnapshot = false;
  readonly #report: ViolationReport;
  readonly #servers: Deliveries[] = [];
  /** By index, the first server that has delivered a command there. */
  readonly #commands = new Map<number, number>();
  /** By index, the deliveries around a gap that is legal if the entry is a no-op. */
  readonly #skipped = new Map<number, readonly [Delivery, Delivery]>();

  constructor(report: ViolationReport) {
    this.#report = report;
  }

  started(server: number): void {
    this.#servers[server] = { positions: [] };
  }

  /** Before 2021, each lab had its own kind of message for a snapshot. */
  deliveredUnknown(server: number): void {
    this.#servers[server]!.unknown = "last";
  }

  delivered(delivery: Delivery): void {
    if (!this.isEnabled) return;
    const own = this.#servers[delivery.server]!;
    this.checked++;
    if (!delivery.isSnapshot) this.#command(own, delivery);
    // The index may be in another field.
    else if (delivery.index <= 0) own.unknown = "last";
    else {
      this.#hasDeliveredSnapshot = true;
      // A service may ignore an older snapshot, or go back to it as the course's tester does.
      const kept = own.positions.filter(
        ({ index }) => this.mayRefuseSnapshots || index > delivery.index,
      );
      own.positions = [...kept, delivery];
    }
  }

  #command(own: Deliveries, delivery: Delivery): void {
    const { positions, unknown } = own;
    const { server, index } = delivery;
    const laterSnapshots = positions.filter((it) => it.isSnapshot && it.index >= index);
    own.positions = laterSnapshots.length === 0 ? [delivery] : [...laterSnapshots, delivery];
    if (unknown !== undefined) own.unknown = "earlier";
    if (!this.#commands.has(index)) this.#commands.set(index, server);

    let before: Delivery | undefined;
    for (const each of positions)
      if (each.index < index && each.index > (before?.index ?? -Infinity)) before = each;
    const last = positions.findLast(({ isSnapshot }) => !isSnapshot || !this.mayRefuseSnapshots);
    if (before === undefined && last !== undefined && unknown !== "last")
      this.#violated(last, delivery);
    else if (before !== undefined && before.index < index - 1 && this.#seesSnapshots(own))
      for (let at = Math.max(before.index + 1, index - maxSkipped); at < index; at++) {
        this.#skipped.set(at, [before, delivery]);
        this.#checkSkipped(at);
      }
    own.hasCommand = true;
    this.#checkSkipped(index);
  }

  /** Reports whether no snapshot can have reached the service unnoticed. */
  #seesSnapshots({ hasCommand, unknown }: Deliveries): boolean {
    const mayTakeOtherRoute = this.hasSentSnapshot && !this.#hasDeliveredSnapshot;
    return !!hasCommand && !unknown && !mayTakeOtherRoute && !this.hasOtherRequests;
  }

  #checkSkipped(index: number): void {
    const gap = this.#skipped.get(index);
    if (gap === undefined) return;
    const other = this.#commands.get(index);
    if (other === undefined) return;
    this.#skipped.delete(index);
    this.#violated(...gap, `, but S${other} delivered a command at index ${index}`);
  }

  #violated(before: Delivery, delivery: Delivery, remark = ""): void {
    const { server, index } = delivery;
    const { name, source } = invariants.applyOrder;
    const sentence = `S${server} delivered index ${index} after ${nameOf(before)}${remark}`;
    const events = [before, delivery].map((each) =>
      evidence(each, server, `S${server} delivered ${nameOf(each)}`),
    );
    const rule = index > before.index ? "skippedIndex" : "oldIndex";
    const symptom = { kind: "applyOrder", rule, index } as const;
    this.#report(new InvariantViolation(name, source, sentence, server, events, symptom));
  }
}

function nameOf({ index, isSnapshot }: Delivery): string {
  return isSnapshot ? `the snapshot up to index ${index}` : `index ${index}`;
}
