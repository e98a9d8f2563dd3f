import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { hashOf } from "./engine/build/cache.ts";
import { commonChanges } from "./engine/build/changes.ts";
import { hookSources } from "./engine/build/hooks.ts";
import { orderChanges } from "./engine/build/orders.ts";
import type { Simulation, Target } from "./engine/build/target.ts";
import { libraryChanges } from "./engine/native/library.ts";
import { networkChanges } from "./engine/native/network.ts";
import { wasmChanges } from "./engine/wasm/target.ts";
import { type PlanSupport, planOf } from "./lab/plans/tests.ts";
import { clusterPlanOf } from "./servers/scenarios.ts";
import { clusterFileIn } from "./servers/sources.ts";

/**
 * Increase this when a change of run/ or wasm/ gives a seed another run. Changes of the Go sources
 * of this package, of Go's library and of the generators of plans are noticed without it.
 */
const revision = 3;

/** Its plans have all kinds of steps. */
const anySystem = {
  ...{ servers: 5, electionMs: 1000, recoveryMs: 0, hasStaleReads: false },
  ...{ methods: ["Transfer", "AddMember", "RemoveMember"], actions: ["snapshot"] },
};

/** Returns what decides the run of a seed, besides the user's code and options. */
export function simulationOf(
  { engine, settings }: Target,
  support: PlanSupport,
  directory: string,
): Simulation {
  const folder = fileURLToPath(new URL("../runtime", import.meta.url));
  const texts = readdirSync(folder, { encoding: "utf8", recursive: true })
    .filter((name) => name.endsWith(".go"))
    .map((name) => readFileSync(join(folder, name), "utf8"));
  const changes = [orderChanges, commonChanges, libraryChanges, networkChanges, wasmChanges];
  // The installed command has no sources of the generators, so some of their plans stand for them.
  const seeds = [..."12345678"].map((digit) => digit.repeat(16));
  const ofCluster = clusterFileIn(directory)?.tests ?? [];
  const plans = () =>
    seeds.flatMap((seed) => [
      ...support.tests.map((test) => planOf(test, seed, support)),
      ...ofCluster.map((test) => clusterPlanOf(test, seed, anySystem)),
    ]);
  const sources = [revision, texts.toSorted(), hookSources(), changes];
  let version: string | undefined;
  return {
    engine,
    go: `${settings.version} ${engine === "wasm" ? "js/wasm" : `linux/${settings.architecture}`}`,
    // The plans of a lab take 40 ms, and a command that saves no log does not need them.
    get version() {
      version ??= hashOf([...sources, plans()]).slice(0, 8);
      return version;
    },
  };
}
