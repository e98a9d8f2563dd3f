// Which tests of part X a package has, and the plan of each run.
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { declaredTests, goFilesIn } from "@raft-stress/engine/arguments";
import { type Ability, generatePlan, scenarioOf, scenarios } from "@raft-stress/plans";

/**
 * Returns the names of the tests of part X if a directory looks like a lab's Raft; hooks/plan.go
 * makes the final decision. A lab's own test with the same name takes precedence.
 */
export function planTestsIn(directory: string): readonly string[] {
  // Cached, because a command asks several times per package. With --watch, the sources may change.
  const paths = goFilesIn(directory).map((name) => join(directory, name));
  const stamp = paths.map((path) => `${path} ${statSync(path).mtimeMs}`).join();
  if (cache.get(directory)?.stamp !== stamp)
    cache.set(directory, { stamp, tests: findPlanTests(directory) });
  return cache.get(directory)!.tests;
}

const cache = new Map<string, { readonly stamp: string; readonly tests: readonly string[] }>();

function findPlanTests(directory: string): readonly string[] {
  const text = goFilesIn(directory)
    .filter((name) => !name.endsWith("_test.go"))
    .map((name) => readFileSync(join(directory, name), "utf8"))
    .join("\n");
  const isConstructor = (head: string) =>
    ["ClientEnd", "Persister", "ApplyMsg"].every((type) => head.includes(type));
  if (!text.match(/^func \w+\([^{]*/gm)?.some(isConstructor) || !/\) GetState\(/.test(text))
    return [];
  const declared = declaredTests(directory);
  const part = declared.some((name) => /3[A-D]$/.test(name)) ? "3X" : "2X";
  const names = Object.entries(scenarios).flatMap(([name, { needs }]) =>
    needs.includes("clocks") ? [] : `Test${name}${part}`,
  );
  return names.filter((name) => !declared.includes(name));
}

/** Which plans the compiled tests support, as determined by hooks/plan.go. */
export interface PlanSupport {
  /** The tests that raft-stress has added. */
  readonly tests: readonly string[];
  /** For each missing ability, the reason, such as `this Raft saves nothing yet`. */
  readonly lacks: Readonly<Partial<Record<Ability, string>>>;
  /** Why there are no tests, although the package looks like a lab's Raft. */
  readonly whyNone?: string;
}

/**
 * Returns the plan for a seed of 16 hexadecimal digits, or undefined if the test is not in part X.
 */
export function planOf(test: string, seed: string, support: PlanSupport): string | undefined {
  if (scenarioOf(test) === undefined || !support.tests.includes(test)) return undefined;
  return generatePlan(test, seed, ["clocks", ...(Object.keys(support.lacks) as Ability[])]);
}
