import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type ExecutionOptions, execute } from "./in-process.ts";
import { standalone } from "./standalone.ts";

export const flaky = standalone("packages/go/test/fixtures/flaky");

/** With this budget no search ends early, so that its result does not depend on the machine. */
export const unhurried = { RAFT_STRESS_EXPLAIN_BUDGET: "1h" };

/** Returns the place of the line of flaky.go that ends with a comment. */
export function placeOf(comment: string): string {
  const lines = readFileSync(join(flaky, "flaky.go"), "utf8").split("\n");
  return `flaky.go:${1 + lines.findIndex((line) => line.endsWith(`// ${comment}`))}`;
}

/** Runs the command on that package. `text` is its output, with single spaces for line breaks. */
export async function runFlaky(args: readonly string[], options: ExecutionOptions = {}) {
  const result = await execute(["--go", flaky, "-p", "1", ...args], { env: unhurried, ...options });
  return { ...result, text: result.stdout.replaceAll(/\s+/g, " ") };
}

export const atWill = (condition: string) =>
  `fails in 20 of 20 runs if ${condition}, and in 0 of 20 otherwise`;
