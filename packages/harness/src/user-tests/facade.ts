import type { Random, Cluster as TestCluster } from "@raft-stress/raft/test";
import { randomKeys } from "../sim/random.ts";
import { need } from "./arguments.ts";
import { commandMethods } from "./commands.ts";
import { conditionMethods } from "./conditions.ts";
import type { Context, Methods } from "./context.ts";
import { electionMethods } from "./elections.ts";
import { Site } from "./errors.ts";
import { faultMethods } from "./faults.ts";
import { featureMethods } from "./features.ts";
import { messageMethods } from "./messages.ts";
import { nodeMethods } from "./nodes.ts";
import type { ApiCall, Script } from "./script.ts";

type Method = (call: ApiCall, ...args: never[]) => unknown;

/**
 * Conditions call these after every event. They need their place only for an error, and recording
 * it each time would take most of a run's time.
 */
const readers = new Set(["now", "running", "state", "applied", "node"]);

/** Returns the `cluster` of a user's test: plain functions, and no object of the harness. */
export function facadeOf(context: Context): TestCluster {
  const { cluster, script } = context;
  const methods: Methods<Exclude<keyof TestCluster, "servers" | "random">> = {
    ...conditionMethods(context),
    ...commandMethods(context),
    ...electionMethods(context),
    ...nodeMethods(context),
    ...faultMethods(context),
    ...messageMethods(context),
    ...featureMethods(context),
  };
  return {
    ...exposed<Omit<TestCluster, "servers" | "random">>(script, "cluster", methods),
    servers: Object.freeze([...cluster.servers]),
    random: randomOf(context),
  };
}

function randomOf({ cluster, script }: Context): Random {
  // Not the stream of the faults, so that a draw more in the test does not change those.
  const stream = cluster.simulation.random.stream(randomKeys.userTest);
  return exposed<Random>(script, "random", {
    next: () => stream.next(),
    int(_: ApiCall, min: number, max: number) {
      const areValid = Number.isSafeInteger(min) && Number.isSafeInteger(max) && min < max;
      need(areValid, "two integers with min < max", [min, max]);
      return stream.int(min, max);
    },
    pick(_: ApiCall, items: readonly unknown[]) {
      need(Array.isArray(items) && items.length > 0, "an array that is not empty", items);
      return stream.pick(items);
    },
    shuffle(_: ApiCall, items: readonly unknown[]) {
      need(Array.isArray(items), "an array", items);
      return stream.shuffled(items);
    },
  });
}

/**
 * Returns functions that record where the test calls them. The promise of a method that is declared
 * `async` must be awaited.
 */
function exposed<Api>(script: Script, owner: string, methods: Record<keyof Api, Method>): Api {
  const entries = Object.entries<Method>(methods).map(([key, method]) => {
    const name = `${owner}.${key}()`;
    const isAsync = method.constructor.name === "AsyncFunction";
    const lazyCall: ApiCall = {
      name,
      get site() {
        return Site.of(exposedMethod);
      },
    };
    const exposedMethod = (...args: never[]): unknown => {
      const call = readers.has(key) ? lazyCall : { name, site: Site.of(exposedMethod) };
      const action = () => method(call, ...args);
      return isAsync
        ? script.callAsync(call, action as () => Promise<unknown>)
        : script.callSync(call, action);
    };
    return [key, exposedMethod];
  });
  return Object.fromEntries(entries) as Api;
}
