import type { Cluster as TestCluster } from "@raft-stress/raft/test";
import type { ServerList } from "@raft-stress/timeline";
import type { SimCluster } from "../cluster/cluster.ts";
import type { MessageRules } from "../net/message-rules.ts";
import { livenessBoundMs } from "../scenarios/beyond/liveness.ts";
import type { Lab } from "../scenarios/lab/lab.ts";
import type { TestFailure } from "../sim/errors.ts";
import { eventKinds, type SimEvent } from "../sim/sim-event.ts";
import { checkServer } from "./arguments.ts";
import type { ApiCall, Script } from "./script.ts";
import type { ClusterView } from "./view.ts";

/** The objects that make up one run of a user's test. */
export interface TestContext {
  readonly lab: Lab;
  readonly cluster: SimCluster;
  readonly script: Script;
  readonly view: ClusterView;
  readonly messages: MessageRules;
  /** The rate that the test has set for each server's clock. */
  readonly clockRates: number[];
  /** The servers whose clocks are slow for the moment, so that another one wins an election. */
  readonly slowed: Set<number>;
  /** The test's `voters` option. */
  readonly initialVoters: ServerList | undefined;
}

/** Implementations of API methods. Each takes the `ApiCall` as an additional first argument. */
export type ApiMethods<Names extends keyof TestCluster> = {
  readonly [Name in Names]: TestCluster[Name] extends (...args: infer Args) => infer Result
    ? (call: ApiCall, ...args: Args) => Result
    : never;
};

/** Describes the cluster and the rules in effect. */
export function describeCluster(context: TestContext): string {
  return [context.view.describe(), ...obstacles(context)].join("; ");
}

/** Describes what the test has set up that may keep a correct Raft from making progress. */
function obstacles({ messages, clockRates }: TestContext): string[] {
  return [
    ...messages.rules.map(({ name }) => `${name} is in effect`),
    ...clockRates.flatMap((rate, server) =>
      rate === 1 ? [] : `S${server} has clock rate ${rate}`,
    ),
  ];
}

/**
 * Returns the failure of a wait that needs a leader. The Raft is blamed only if progress was
 * possible.
 */
export function noProgress(
  context: TestContext,
  { name, site }: ApiCall,
  kind: string,
  summary: string,
): TestFailure {
  const { cluster, view } = context;
  const seen = describeCluster(context);
  if (!cluster.servers.some((server) => view.isMajority(server)))
    return site.mistake(`${name} waits while no majority can communicate`, seen);
  const id = { check: `scenario/${kind}` };
  if (obstacles(context).length === 0) return site.failure("progress", id, summary, seen);
  return site.failure("scenario", id, summary, seen, { symptom: { kind: "obstructedWait" } });
}

/** Records whether a request's server is running, because one that is down cannot even refuse. */
export function checkRecipient({ cluster, script }: TestContext, call: ApiCall, server: number) {
  const isRunning = cluster.isAlive(checkServer(server, cluster.size));
  script.effect(call, isRunning, "never had a running server");
}

export function withinText(timeoutMs: number): string {
  return `within ${timeoutMs / 1000} s`;
}

/** Waits for an event on a server. Fails the test if a pause keeps the event from running. */
export async function unlessPaused<T>(
  { script }: TestContext,
  { name, site }: ApiCall,
  event: Promise<T>,
): Promise<T> {
  let isDone = false;
  void event.then(() => (isDone = true));
  if (await script.expect(() => isDone, livenessBoundMs)) return event;
  throw site.mistake(`${name} waits for a paused server`, "resume it first");
}

/** An upper bound on the time that a slow service needs to apply a long log. */
const maxDeliveryMs = 5000;

/**
 * Waits until a server's state machine has applied everything that its Raft has delivered. Applying
 * takes separate events, so `applied()` would otherwise lag behind what the node reports.
 */
export async function awaitDeliveries(
  { cluster, script }: TestContext,
  server: number,
): Promise<void> {
  const isDelivery = ({ kind, owner }: SimEvent) => kind === eventKinds.apply && owner === server;
  await script.waitFor(() => !cluster.simulation.queue.values().some(isDelivery), maxDeliveryMs);
}
