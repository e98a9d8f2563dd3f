import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { SimulationIdentity } from "@raft-stress/results";
import { hashOf } from "./build/cache.ts";
import { commonChanges } from "./build/changes.ts";
import { choiceChanges } from "./build/choices.ts";
import { loggingChanges, raceLoggingChanges } from "./build/logging.ts";
import { networkChanges } from "./build/network.ts";
import { orderChanges } from "./build/orders.ts";
import type { BuildTarget } from "./build/target.ts";
import { libraryChanges } from "./native/library.ts";
import { wasmChanges } from "./wasm/library.ts";

/**
 * Increase this when a change in run/ or wasm/ gives a seed a different run. Changes to the Go
 * sources of this package and to the standard library patches are detected automatically.
 */
const revision = 6;

/** Returns the Go sources below a directory, in an order that is the same on every system. */
export function runtimeSources(url: URL): readonly string[] {
  const directory = fileURLToPath(url);
  return readdirSync(directory, { encoding: "utf8", recursive: true })
    .filter((name) => name.endsWith(".go"))
    .map((name) => readFileSync(join(directory, name), "utf8"))
    .toSorted();
}

/** Returns what determines the run of a seed, apart from the user's code and options. */
export function simulationOf({ engine, settings }: BuildTarget): SimulationIdentity {
  return {
    engine,
    go: `${settings.version} ${engine === "wasm" ? "js/wasm" : `linux/${settings.architecture}`}`,
    // Computed on demand, because a command that saves no log does not need it.
    get version() {
      const runtime = runtimeSources(new URL("../runtime", import.meta.url));
      const changes = [
        orderChanges,
        choiceChanges,
        commonChanges,
        libraryChanges,
        networkChanges,
        wasmChanges,
      ];
      const logging = [loggingChanges, raceLoggingChanges];
      return hashOf([revision, runtime, changes, logging]);
    },
  };
}
