// Executes the steps of a plan that inject and end faults. go/runtime/plan does the same for labs.
import {
  describePlan,
  type ExecutedStep,
  formatPlan,
  labLanguage,
  labStepDefinitions,
  type Step,
  type Verb,
} from "@raft-stress/plans";
import type { ServerList } from "@raft-stress/timeline";
import { defaultPace } from "../../cluster/apply-channel.ts";
import type { CrashPoint } from "../../cluster/crash-points.ts";
import { fullMesh, Links, oneWayCut, partition } from "../../net/links.ts";
import { type FaultPhase, highestTerm } from "./fault-phase.ts";
import { MessageFaults } from "./message-faults.ts";
import { type CheckVerb, planChecks } from "./plan-checks.ts";

/** A plan waits so long for an election during faults, and then goes on without one. */
const electionMs = 3000;
const pollMs = 20;
/** A command of this size counts as large. */
const largeBytes = 9000;

/** The values of a step: first its sets of servers, then its numbers. */
interface Values {
  readonly sets: readonly ServerList[];
  readonly servers: ServerList;
  readonly numbers: readonly number[];
  readonly number: number;
}

type Action = (plan: PlanInterpreter, values: Values) => unknown;

const onEach =
  (action: (phase: FaultPhase, server: number, number: number) => unknown): Action =>
  async ({ phase }, { servers, number }) => {
    for (const server of servers) await action(phase, server, number);
  };

const restartAtSave = (moment: CrashPoint["moment"]) =>
  onEach((phase, server, nth) => phase.crashAt(server, { at: "save", nth, moment }, 0));

const afterVote = { at: "request", nth: 1, moment: "event end", method: "RequestVote" } as const;

const actions: Record<Exclude<Verb, CheckVerb>, Action> = {
  servers: () => {},
  snapshots: ({ lab }, { number }) => (lab.cluster.snapshotInterval = number),
  wait: ({ phase }, { number }) => phase.sleep(number),
  submit: (plan, { number }) => plan.submit(number, 0),
  submitLarge: (plan, { numbers: [count, bytes] }) => plan.submit(count!, bytes!),
  elect: (plan, { servers }) => plan.elect(servers),
  split: ({ lab, phase }, { sets }) => {
    const rest = lab.allServers().filter((server) => !sets.flat().includes(server));
    if (sets.length === 1 && 2 * rest.length === lab.servers) lab.count("equalHalves");
    lab.count("outages");
    phase.setLinks(partition(lab.servers, ...sets, rest));
  },
  isolate: (plan, { servers }) => {
    plan.lab.count("outages");
    plan.keepLinks((a, b) => !servers.includes(a) && !servers.includes(b));
  },
  cut: (plan, { sets: [from, to] }) => {
    const open = oneWayCut(plan.lab.servers, from!, to!);
    plan.keepLinks((a, b) => open.isOpen(a, b));
  },
  heal: ({ phase }) => phase.setLinks(undefined),
  holdRequests: ({ messages }, { sets: [from, to] }) => messages.hold(false, from!, to!),
  holdReplies: ({ messages }, { sets: [from, to] }) => messages.hold(true, from!, to!),
  pass: ({ messages }) => messages.pass(),
  release: ({ messages }) => messages.release(),
  lose: ({ messages }, { number }) => messages.lose(number),
  lateRequests: ({ messages }, { number }) => messages.delay(false, number),
  lateReplies: ({ messages }, { number }) => messages.delay(true, number),
  lateFailures: ({ lab }, { number }) => (lab.cluster.network.maxFailureMs = number),
  twice: ({ messages }, { number }) => messages.duplicate(number),
  repeat: ({ lab }, { number }) => lab.cluster.network.oldMessages.replay(number),
  crash: onEach((phase, server) => phase.crash(server)),
  start: onEach((phase, server) => phase.boot(server)),
  async restart(plan, values) {
    await actions.crash(plan, values);
    await actions.start(plan, values);
  },
  restartBeforeSave: restartAtSave("before"),
  restartAfterSave: restartAtSave("after"),
  restartVoters: onEach((phase, server) => phase.crashAt(server, afterVote, 0, true)),
  pause: onEach(({ lab }, server) => {
    // A slow disk would resume the server at the end of its save.
    lab.cluster.setSaveTime(server, 0);
    lab.cluster.pause(server);
  }),
  resume: onEach(({ lab }, server) => lab.cluster.resume(server)),
  slowService: onEach(({ lab }, server, ms) => lab.cluster.setApplyTime(server, ms)),
  slowDisk: onEach(({ lab }, server, ms) => lab.cluster.setSaveTime(server, ms)),
  clockRate: onEach(({ lab }, server, percent) => lab.cluster.setClockRate(server, percent / 100)),
  calm: (plan) => plan.calm(),
};

export class PlanInterpreter {
  readonly phase: FaultPhase;
  readonly lab: FaultPhase["lab"];
  readonly messages: MessageFaults;
  /** The steps that have begun, and how. */
  readonly steps: Step[] = [];
  readonly executed: ExecutedStep[] = [];
  /** The total size of the commands of `submitLarge`. */
  largeCommandBytes = 0;
  /** Whether a step was left out, because a crash would lose the Raft's whole state. */
  hasSkippedCrash = false;
  readonly #skewed = new Set<number>();

  constructor(phase: FaultPhase) {
    this.phase = phase;
    this.lab = phase.lab;
    this.messages = new MessageFaults(phase.lab);
  }

  async take(step: Step): Promise<void> {
    const [verb, ...given] = step as readonly [Verb, ...string[]];
    const { lab, phase } = this;
    const { needs, values: kinds } = labStepDefinitions[verb]!;
    if (needs === "crashes" && !lab.cluster.hasPersisted() && highestTerm(await phase.states())) {
      this.hasSkippedCrash = true;
      return;
    }
    const texts = await this.#withRoles(given);
    this.begin(step, texts);
    const sets = texts
      .filter((_, i) => typeof kinds[i] === "string")
      .flatMap((text) => text.split("/"))
      .map((set) => lab.allServers().filter((it) => set === "all" || set.includes(`${it}`)));
    const numbers = texts.filter((_, i) => typeof kinds[i] !== "string").map(Number);
    const values = { sets, servers: sets[0]!, numbers, number: numbers.at(-1)! };
    if (verb === "clockRate") for (const server of values.servers) this.#skewed.add(server);
    if (verb in planChecks) await planChecks[verb as CheckVerb](this, values.servers);
    else await actions[verb as keyof typeof actions](this, values);
  }

  /** Records the beginning of a step, or without one that of the plan's end. */
  begin(step?: Step, values: readonly string[] = []): void {
    const { lab, steps, executed } = this;
    executed.push({ position: steps.length, atMs: lab.simulation.nowMs, values });
    if (step !== undefined) steps.push(step);
    if (step?.[0] === "wait" || !lab.simulation.trace.debugOn) return;
    lab.step(describePlan(labLanguage, formatPlan(steps), executed)[executed.length - 1]!);
  }

  /** Replaces L by the leader, and F by the server after it. Without a leader, S0 has its role. */
  async #withRoles(values: readonly string[]): Promise<readonly string[]> {
    if (!/[LF]/.test(values.join())) return values;
    const leader = (await this.phase.leader())?.server ?? 0;
    const follower = this.lab.wrap(leader + 1);
    return values.map((it) => it.replaceAll("L", `${leader}`).replaceAll("F", `${follower}`));
  }

  /** Proposes commands to each server that takes itself for a leader. */
  async submit(count: number, bytes: number): Promise<void> {
    for (const [server, state] of (await this.phase.states()).entries()) {
      if (!state?.isLeader) continue;
      await this.phase.propose(server, count, bytes);
      this.largeCommandBytes += count * bytes;
      if (bytes >= largeBytes) this.lab.count("largeCommands");
    }
  }

  /** Waits until a candidate leads a majority. A single one is helped, so it mostly wins. */
  async elect(candidates: ServerList): Promise<void> {
    const { phase, lab } = this;
    const endMs = lab.simulation.nowMs + electionMs;
    const awaitWinner = async () => {
      for (; phase.isActive && lab.simulation.nowMs < endMs; await phase.sleep(pollMs)) {
        const states = await phase.states();
        const reachedBy = (server: number) =>
          states.filter((state, other) => state && this.areLinked(server, other));
        const able = candidates.filter(
          (it) => states[it] && 2 * reachedBy(it).length > lab.servers,
        );
        const winner = able.find(
          (it) => states[it]!.isLeader && highestTerm(reachedBy(it)) === states[it]!.term,
        );
        if (winner !== undefined || able.length === 0) return winner;
      }
      return undefined;
    };
    const winner = await (candidates.length === 1
      ? this.messages.favour(candidates[0]!, awaitWinner)
      : awaitWinner());
    if (winner !== undefined && this.steps.at(-1)![0] === "elect")
      this.executed.push({ ...this.executed.pop()!, winner: `${winner}` });
  }

  areLinked(a: number, b: number): boolean {
    const { network } = this.lab.cluster;
    return network.isOpen(a, b) && network.isOpen(b, a);
  }

  /** Cuts the other links, in addition to those that are cut already. */
  keepLinks(isKept: (from: number, to: number) => boolean): void {
    const { servers, cluster } = this.lab;
    const before = cluster.network.links ?? fullMesh(servers);
    const links = before.and(new Links(servers, (a, b) => a === b || isKept(a, b)));
    if (`${links}` !== `${before}`) this.phase.setLinks(links);
  }

  /** Ends all faults but cuts, crashes and pauses. */
  calm(): void {
    const { cluster } = this.lab;
    this.messages.calm();
    this.phase.cancelCrashPoints();
    cluster.network.maxFailureMs = undefined;
    for (const server of cluster.servers) {
      cluster.setSaveTime(server, 0);
      cluster.setApplyTime(server, defaultPace.applyUs / 1000);
      if (this.#skewed.delete(server)) cluster.setClockRate(server, 1);
    }
  }
}
