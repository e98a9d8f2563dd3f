import type { Cluster as TestCluster } from "@raft-stress/raft/test";
import type { Cluster } from "../cluster/cluster.ts";
import type { TestFailure } from "../failure.ts";
import { livenessBoundMs } from "../scenarios/beyond/liveness.ts";
import type { Lab } from "../scenarios/lab/lab.ts";
import { eventKinds, type Servers, type SimEvent } from "../sim/sim-event.ts";
import type { MessageRules } from "./message-rules.ts";
import type { ApiCall, Script } from "./script.ts";
import type { ClusterView } from "./view.ts";

/** The parts of a run of a user's test. */
export interface Context {
  readonly lab: Lab;
  readonly cluster: Cluster;
  readonly script: Script;
  readonly view: ClusterView;
  readonly messages: MessageRules;
  /** The option `voters` of the test. */
  readonly initialVoters: Servers | undefined;
}

/** The implementations of some functions of the API. Each also gets the call that it executes. */
export type Methods<Names extends keyof TestCluster> = {
  readonly [Name in Names]: TestCluster[Name] extends (...args: infer Args) => infer Result
    ? (call: ApiCall, ...args: Args) => Result
    : never;
};

/** Describes the cluster and the rules in effect. */
export function situation({ view, messages }: Context): string {
  return [view.describe(), ...messages.rules.map(({ name }) => `${name} is in effect`)].join("; ");
}

/** The failure of a wait that needs a leader. It blames the Raft only if it had a chance. */
export function noProgress(
  context: Context,
  { name, site }: ApiCall,
  kind: string,
  what: string,
): TestFailure {
  const { cluster, view, messages } = context;
  const seen = situation(context);
  if (!cluster.servers.some((server) => view.isMajority(server)))
    return site.mistake(`${name} waits while no majority can communicate`, seen);
  const aspect = messages.rules.length > 0 ? "scenario" : "progress";
  return site.failure(aspect, { check: `scenario/${kind}` }, what, seen);
}

export function within(timeoutMs: number): string {
  return `within ${timeoutMs / 1000} s`;
}

/** Waits for something that a server does in an event of its own, which a pause holds back. */
export async function unlessPaused<T>(
  { script }: Context,
  { name, site }: ApiCall,
  event: Promise<T>,
): Promise<T> {
  let isDone = false;
  void event.then(() => (isDone = true));
  if (await script.expect(() => isDone, livenessBoundMs)) return event;
  throw site.mistake(`${name} waits for a paused server`, "resume it first");
}

/** Longer than a slow service needs for a long log. */
const maxDeliveryMs = 5000;

/**
 * Waits until the state machine of a server has what its Raft has delivered so far. That takes
 * events of its own, so `applied()` would lag behind what the node itself has reported.
 */
export async function deliveries({ cluster, script }: Context, server: number): Promise<void> {
  const isDelivery = ({ kind, owner }: SimEvent) => kind === eventKinds.apply && owner === server;
  await script.waitFor(() => !cluster.simulation.queue.values().some(isDelivery), maxDeliveryMs);
}
