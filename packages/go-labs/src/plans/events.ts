// Counts the events that the tests of part X require. They are inferred from the reports that a run
// sends anyway, because a further report would change the run of every seed.

import type { Gap } from "@raft-stress/go/raft";
import {
  type GoInput,
  type RequiredCount,
  type RequiredEvent,
  requiredCounts,
} from "@raft-stress/results";

/** The steps that cannot fail to have their effect. */
const eventsOfSteps: Readonly<Record<string, readonly RequiredEvent[]>> = {
  split: ["cutLinks", "outages"],
  isolate: ["cutLinks", "outages"],
  cut: ["cutLinks"],
  pause: ["pausedServers"],
  holdRequests: ["faults"],
  holdReplies: ["faults"],
  lateRequests: ["faults"],
  lateReplies: ["faults"],
  lose: ["faults"],
};

const faultEvents: readonly RequiredEvent[] = [
  "cutLinks",
  "outages",
  "pausedServers",
  "slowApplies",
];

/** The input from which each of the other events is inferred. */
const inputsOfEvents: Partial<Record<RequiredEvent, GoInput>> = {
  oldMessages: "appends",
  tailsOverwritten: "entries",
  leaderChanges: "getState",
  reelections: "getState",
  restarts: "saves",
  crashesAtSaves: "saves",
  slowSaves: "saves",
  slowApplies: "commands",
  largeCommands: "commands",
  snapshotsReceived: "commands",
  snapshotsRestored: "commands",
};

/** What is known about a server over all its instances. */
class ServerHistory {
  starts = 0;
  /** The highest index that its services have received. */
  highestIndex = 0;
  /** Whether it has restarted, and its service has received nothing since. */
  isRecovering = false;
  hasLed = false;
  /** The verbs of the steps that have set a fault on it, until `calm`. */
  readonly faults = new Set<string>();
}

const isIn = (set: string, server: number) => set === "all" || set.includes(`${server}`);

export class PlanEvents {
  readonly #counts = new Map<RequiredEvent, number>();
  readonly #servers: ServerHistory[] = [];
  readonly #termsWithLeader = new Set<number>();
  /** By index, the term of the latest entry that a leader has sent. */
  readonly #sentTerms: number[] = [];
  readonly #arrivedCalls = new Set<number>();
  /** The servers that the current step crashes by itself. */
  #crashedByStep = "";

  /** `text` is a step with digits for its servers, such as `split:02`. */
  stepBegan(text: string): void {
    const [verb = "", set = ""] = text.split(":");
    for (const event of eventsOfSteps[verb] ?? []) this.#count(event);
    if (verb === "split" && 2 * set.length === this.#servers.length) this.#count("equalHalves");
    this.#crashedByStep = verb === "crash" || verb === "restart" ? set : "";
    for (const [server, { faults }] of this.#servers.entries()) {
      if (verb === "calm") faults.clear();
      else if (isIn(set, server)) faults.add(verb);
    }
  }

  started(server: number): void {
    this.#servers[server] ??= new ServerHistory();
    const history = this.#servers[server];
    history.starts++;
    if (history.starts === 1) return;
    history.isRecovering = true;
    this.#count("restarts");
  }

  crashed(server: number): void {
    this.#count("outages");
    const { faults } = this.#servers[server]!;
    const awaitsSave = faults.has("restartBeforeSave") || faults.has("restartAfterSave");
    if (awaitsSave && !isIn(this.#crashedByStep, server)) this.#count("crashesAtSaves");
  }

  saved(server: number): void {
    if (this.#servers[server]!.faults.has("slowDisk")) this.#count("slowSaves");
  }

  led(server: number, term: number): void {
    if (this.#termsWithLeader.has(term)) return;
    if (this.#termsWithLeader.size > 0) this.#count("leaderChanges");
    this.#termsWithLeader.add(term);
    const history = this.#servers[server]!;
    if (history.hasLed) this.#count("reelections");
    history.hasLed = true;
  }

  /** A plan ends with equal logs, so of two entries with one index, one gets overwritten. */
  entriesSent(prevLogIndex: number, terms: Int32Array): void {
    if (this.#counts.has("tailsOverwritten")) return;
    for (let i = 0; i < terms.length; i++) {
      const index = prevLogIndex + 1 + i;
      const former = this.#sentTerms[index];
      if (former !== undefined && former !== terms[i]) this.#count("tailsOverwritten");
      this.#sentTerms[index] = terms[i]!;
    }
  }

  requestArrived(call: number): void {
    if (this.#counts.has("oldMessages")) return;
    if (this.#arrivedCalls.has(call)) this.#count("oldMessages");
    this.#arrivedCalls.add(call);
  }

  delivered(server: number, index: number, message: "command" | "longCommand" | "snapshot"): void {
    const history = this.#servers[server]!;
    // An index of 0 announces that there is no snapshot.
    if (index < 1) return;
    if (history.faults.has("slowService")) this.#count("slowApplies");
    if (message === "longCommand") this.#count("largeCommands");
    const isSnapshot = message === "snapshot";
    // The server's own service cannot have taken a snapshot of what it never got.
    if (isSnapshot && index > history.highestIndex) this.#count("snapshotsReceived");
    // Without a snapshot, a restarted server delivers its commands from index 1.
    else if (history.isRecovering && (isSnapshot || index > 1)) this.#count("snapshotsRestored");
    history.isRecovering = false;
    history.highestIndex = Math.max(history.highestIndex, index);
  }

  /** `gaps` are what the run's reports lack. */
  counts(events: readonly RequiredEvent[], gaps: readonly Gap[]): readonly RequiredCount[] {
    const whyUnobserved = (event: RequiredEvent) =>
      gaps.find(({ inputs }) => inputs.some((input) => input === inputsOfEvents[event]))?.reason;
    return requiredCounts(events, (event) => this.#counts.get(event) ?? 0, whyUnobserved);
  }

  #count(event: RequiredEvent): void {
    this.#counts.set(event, (this.#counts.get(event) ?? 0) + 1);
    if (faultEvents.includes(event)) this.#count("faults");
  }
}
