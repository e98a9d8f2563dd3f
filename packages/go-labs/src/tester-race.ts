// Recognises a race in the course's tester. Each instance of a server has its own apply channel,
// but the tester records what it receives under the server's number, for whichever instance is
// registered by then. Around a restart that can be the wrong one, and the tester then reports
// "apply out of order" although every channel was in order.
//
// Example: S1 delivers index 7, is killed and restarts. The tester then records index 7 for the new
// instance, which has no index 6.

import { categorize } from "@raft-stress/go/explain";
import {
  type KnownBug,
  type RunFailure,
  withFindings,
  withFormer,
  withNotes,
} from "@raft-stress/results";
import { fromInstance } from "./explain/rules/instance-identity.ts";
import type { Instance } from "./raft-groups.ts";

const testerRace: KnownBug = {
  name: "tester-restart-race",
  library: "the course's tester",
  summary: "around a restart, it records a delivery for the wrong instance of the server",
};

/** Reports whether the race is all that has gone wrong in a run. */
export function isTesterRace(failure: RunFailure | undefined): boolean {
  return failure?.findings.knownBug?.name === testerRace.name && !failure?.further?.length;
}

export interface TesterDelivery {
  readonly index: number;
  /** A message is `unknown` if it is unreadable, or if a service has received it. */
  readonly kind: "command" | "snapshot" | "unknown";
  /** Whether it came before the tester had finished starting the instance. */
  readonly isEarly: boolean;
}

/** The commands that the tester has received from one instance, by their indices. */
class Channel {
  #last: TesterDelivery | undefined;
  /** Those that did not follow the index before them. */
  readonly unordered = new Set<number>();
  /** Those that followed a snapshot or nothing, and so may have been out of order. */
  readonly unproven = new Set<number>();
  /** Those that were delivered after the kill, or last before it. */
  readonly late = new Set<number>();
  /** Those that followed an early one. */
  readonly afterEarly = new Set<number>();

  add(delivery: TesterDelivery, isKilled: boolean): void {
    const last = this.#last;
    const { index, kind } = delivery;
    this.#last = delivery;
    if (!isKilled) this.late.clear();
    if (kind !== "command") return;
    this.late.add(index);
    if (last?.isEarly) this.afterEarly.add(index);
    const isComparable = last !== undefined && last.kind !== "unknown";
    if (isComparable && index !== last.index + 1) this.unordered.add(index);
    // A running instance that begins in the middle is judged as itself, however soon it is killed.
    if (last === undefined && !isKilled && index !== 1) this.unordered.add(index);
    // The tester may have refused a snapshot, or have read one from the disk.
    const isFirst = last === undefined && index === 1;
    if (last?.kind !== "command" && !isFirst) this.unproven.add(index);
  }
}

export class TesterDeliveries {
  /** In the order in which the instances have started. */
  readonly #channels = new Map<Instance, Channel>();
  #hasFailed = false;

  started(instance: Instance): void {
    if (!this.#hasFailed) this.#channels.set(instance, new Channel());
  }

  received(instance: Instance, delivery: TesterDelivery): void {
    if (!this.#hasFailed) this.#channels.get(instance)?.add(delivery, instance.isKilled);
  }

  /** What happens after the test's first failure cannot have caused it. */
  testFailed(): void {
    this.#hasFailed = true;
  }

  /** Returns the failure with the diagnosis, if only the race can have caused it. */
  diagnose(failure: RunFailure): RunFailure {
    const category = categorize(failure);
    if (category.kind !== "outOfOrder") return failure;
    const { server, index } = category;
    const sender = this.#misattributedSender(server, index);
    if (sender === undefined) return failure;
    const [sentIndex, other] = sender === "killed" ? [index, "restarted"] : [index - 1, "killed"];
    const note =
      `your Raft is not at fault: the ${sender} instance of S${server} delivered index ` +
      `${sentIndex}, and the tester recorded it for the ${other} one`;
    // With the same identity, accepting the race would hide a Raft that applies out of order.
    const renamed = withFormer(fromInstance(sender, failure), "testerRace", failure);
    return {
      ...withNotes(withFindings(renamed, { knownBug: testerRace }), [note], "first"),
      headline: `a race in the course's tester: ${failure.cause}`,
      further: failure.further?.filter((each) => !each.isSecondary),
    };
  }

  /** Returns the instance whose delivery was taken for that of the other one, if there is one. */
  #misattributedSender(server: number, index: number): "killed" | "restarted" | undefined {
    const group = [...this.#channels.keys()].at(-1)?.group;
    const channels = [...this.#channels]
      .filter(([instance]) => instance.group === group && instance.server === server)
      .map(([, channel]) => channel);
    const latest = channels.pop();
    if (latest === undefined || channels.length === 0) return undefined;
    if (latest.unordered.has(index) || latest.unproven.has(index)) return undefined;
    const senders = channels.filter(({ late }) => late.has(index));
    if (senders.some(({ unordered }) => unordered.has(index))) return undefined;
    if (senders.length > 0) return "killed";
    return latest.afterEarly.has(index) ? "restarted" : undefined;
  }
}
