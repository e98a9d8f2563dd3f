import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { runLines, start } from "../../support/command.ts";
import { fileOf } from "../../support/rafts.ts";

it.runIf(has("linux", "go"))("ties file times for the same seeds on both engines", async () => {
  const tests = ["TestSimulatedTiedTimes", "TestSimulatedDistantTimes"];
  const args = ["--go", fileOf("packages/go/test/fixtures/agreement/alone"), ...tests];
  const rest = ["-n", "16", "--schedules", "in-turn", "--explain-budget", "0", "--json", "-"];
  const failures = async (engine: string) => {
    const runs = runLines((await start([...args, "--engine", engine, ...rest])).stdout);
    expect(runs).toHaveLength(32);
    return runs.flatMap(({ seed, reason }) => (reason ? { seed, reason } : []));
  };
  const native = await failures("native");
  expect(native.length).toBeGreaterThan(0);
  expect(native.length).toBeLessThan(16);
  for (const { reason } of native) expect(reason).toContain("the files have the same time");
  expect(await failures("wasm")).toEqual(native);
});
