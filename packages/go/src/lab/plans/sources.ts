// What the overlay needs to add part X to a lab; see ../../hooks/plan.go.
import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { planTestsIn } from "./tests.ts";

/** What is needed here of a package that the tests import. */
interface GoPackage {
  readonly name: string;
  readonly directory: string;
  readonly isOwn: boolean;
  readonly sources: ReadonlyMap<string, string>;
}

interface PlanSources {
  /** The names of the tests, by the directory of their package. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
  /** The paths and the texts of the files of runtime/plan. */
  readonly interpreter: readonly (readonly [string, string])[];
}

/** Returns undefined unless the tested package is the Raft of a lab. */
export function planSources(
  packages: readonly GoPackage[],
  tested: string | undefined,
): PlanSources | undefined {
  const network = packages.find(({ name, isOwn }) => name === "labrpc" && isOwn);
  if (tested === undefined || network === undefined) return undefined;
  const raft = packages.find(({ directory }) => realpathSync(directory) === realpathSync(tested));
  const names = planTestsIn(tested);
  if (raft === undefined || names.length === 0) return undefined;
  const folder = new URL("../../../runtime/plan/", import.meta.url);
  const files = readdirSync(folder).filter((name) => name.endsWith(".go"));
  return {
    tests: { [raft.directory]: names },
    // Below labrpc, every package that uses labrpc may import it.
    interpreter: files
      .toSorted()
      .map((name) => [
        join(network.directory, "raftStressPlan", `zz_raft_stress_${name}`),
        readFileSync(new URL(name, folder), "utf8"),
      ]),
  };
}

/**
 * Returns the name of a network that is like labrpc but is not called so, as in CMU's 15-440.
 * Its users would otherwise take a pass for one with invariants.
 */
export function otherNetwork(packages: readonly GoPackage[]): string | undefined {
  if (packages.some(({ name }) => name === "labrpc")) return undefined;
  const marks = [/^func \(\w+ \*\w+\) Call\(/m, /^func \(\w+ \*\w+\) MakeEnd\(/m];
  return packages.find(({ sources }) =>
    marks.every((mark) => mark.test([...sources.values()].join("\n"))),
  )?.name;
}
