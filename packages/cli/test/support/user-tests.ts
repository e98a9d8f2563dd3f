import { join } from "node:path";
import type { RunSettings } from "@raft-stress/harness";
import type { IterationResult } from "../../../results/src/run/simulated-run.ts";
import { project } from "../../../system/test/support/project.ts";
import { bundle, RaftThread } from "../../testing/raft-thread.mjs";
import { jobsOf } from "./rafts.ts";

interface Options {
  /** The path of a Raft; undefined for the built-in one. */
  readonly raft?: string | undefined;
  readonly seeds?: readonly number[];
  readonly settings?: Partial<RunSettings>;
}

/** Runs each test of a file that the Raft supports, in one thread. */
export async function runFile(file: string, options: Options = {}): Promise<IterationResult[]> {
  const { raft, seeds = [1], settings = {} } = options;
  const tests = [await bundle(file, "--tests")];
  const thread = new RaftThread({ raft: raft && (await bundle(raft)), tests, settings });
  try {
    const loaded = await thread.load();
    if (loaded.type !== "done") throw new Error(JSON.stringify(loaded));
    const possible = loaded.userTests!.filter(({ needsAll = [] }) =>
      needsAll.every((method) => loaded.methods?.includes(method) !== false),
    );
    return await thread.run(possible.flatMap(({ name }) => jobsOf(name, seeds)));
  } finally {
    await thread.close();
  }
}

export const imports =
  'import assert from "node:assert/strict"; import { test } from "raft-stress/test";';

/**
 * Runs the bodies of tests, in which `c` is the cluster, and returns their results by name. In the
 * texts of failures and goals, `HERE` stands for the line of that test.
 */
export async function runBodies(bodies: Readonly<Record<string, string>>, options?: Options) {
  const lines = Object.entries(bodies).map(
    ([name, body]) => `test(${JSON.stringify(name)}, async (c) => { ${body} });`,
  );
  const file = join(project({ "cases.ts": [imports, ...lines].join("\n") }), "cases.ts");
  const results = await runFile(file, options);
  return Object.fromEntries(
    results.map((result, i) => {
      const text = JSON.stringify(result).replaceAll(
        new RegExp(`cases.ts:${i + 2}\\b`, "g"),
        "HERE",
      );
      return [result.job.test, JSON.parse(text) as IterationResult];
    }),
  );
}
