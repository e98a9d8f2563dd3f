// What the overlay needs to add part X to a lab; see hooks/plan.go.

import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { GoPackage } from "@raft-stress/engine/build/packages";
import { sharedRuntime } from "@raft-stress/go/hook-sources";
import { labRuntime } from "../runtime.ts";
import { planTestsIn } from "./tests.ts";

interface PlanSources {
  /** The names of the tests, by the directory of their package. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
  /** The paths and the texts of the files of runtime/plan. */
  readonly interpreter: readonly (readonly [string, string])[];
}

/** Returns undefined unless the tested package is the Raft of a lab. */
export function planSources(
  packages: readonly GoPackage[],
  network: GoPackage,
  tested: string | undefined,
): PlanSources | undefined {
  if (tested === undefined || !network.isOwn) return undefined;
  const raft = packages.find(({ directory }) => realpathSync(directory) === realpathSync(tested));
  const names = planTestsIn(tested);
  if (raft === undefined || names.length === 0) return undefined;
  const own = readdirSync(new URL("plan", labRuntime)).filter((name) => name.endsWith(".go"));
  return {
    tests: { [raft.directory]: names },
    // As a subpackage of labrpc, it can be imported by every package that uses labrpc.
    interpreter: [...own, "report.go"]
      .toSorted()
      .map((name) => [
        join(network.directory, "raftStressPlan", `zz_raft_stress_${name}`),
        readFileSync(
          new URL(`plan/${name}`, own.includes(name) ? labRuntime : sharedRuntime),
          "utf8",
        ),
      ]),
  };
}
