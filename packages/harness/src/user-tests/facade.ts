import type { Random, Cluster as TestCluster } from "@raft-stress/raft/test";
import { randomKeys } from "../sim/random.ts";
import { checkArgument } from "./arguments.ts";
import { commandMethods } from "./commands.ts";
import { conditionMethods } from "./conditions.ts";
import type { ApiMethods, TestContext } from "./context.ts";
import { electionMethods } from "./elections.ts";
import { exposeMethods } from "./expose.ts";
import { faultMethods } from "./faults.ts";
import { featureMethods } from "./features.ts";
import { membershipMethods } from "./membership.ts";
import { messageMethods } from "./messages.ts";
import { nodeMethods } from "./nodes.ts";
import type { ApiCall } from "./script.ts";

/**
 * Builds the `cluster` object for a user's test. It exposes only plain functions, never harness
 * objects.
 */
export function facadeOf(context: TestContext): TestCluster {
  const { cluster, script } = context;
  const methods: ApiMethods<Exclude<keyof TestCluster, "servers" | "random">> = {
    ...conditionMethods(context),
    ...commandMethods(context),
    ...electionMethods(context),
    ...nodeMethods(context),
    ...faultMethods(context),
    ...messageMethods(context),
    ...featureMethods(context),
    ...membershipMethods(context),
  };
  return {
    ...exposeMethods<Omit<TestCluster, "servers" | "random">>(script, "cluster.", methods),
    servers: Object.freeze([...cluster.servers]),
    random: randomOf(context),
  };
}

function randomOf({ cluster, script }: TestContext): Random {
  // Separate from the faults' random stream, so that an extra draw in the test does not change the
  // faults.
  const stream = cluster.simulation.random.stream(randomKeys.userTest);
  return exposeMethods<Random>(script, "random.", {
    next: () => stream.next(),
    int(_: ApiCall, min: number, max: number) {
      const areValid = Number.isSafeInteger(min) && Number.isSafeInteger(max) && min < max;
      checkArgument(areValid, "two integers with min < max", [min, max]);
      return stream.int(min, max);
    },
    pick(_: ApiCall, items: readonly unknown[]) {
      checkArgument(Array.isArray(items) && items.length > 0, "an array that is not empty", items);
      return stream.pick(items);
    },
    shuffle(_: ApiCall, items: readonly unknown[]) {
      checkArgument(Array.isArray(items), "an array", items);
      return stream.shuffled(items);
    },
  });
}
