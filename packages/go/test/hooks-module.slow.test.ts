// Runs the Go tests in packages/go/hooks.
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../scripts/time-limits.mjs";
import { programSources } from "../../engine/src/build/own-programs.ts";
import { hooksProgram } from "../src/hook-sources.ts";

it.runIf(has("go"))("the hooks pass their Go tests", async () => {
  // scripts/go-checks.mjs runs vet.
  const { exitCode, all } = await execa("go", ["test", "-vet=off", `-timeout=${waitLimitMs}ms`], {
    cwd: join(import.meta.dirname, "../hooks"),
    env: { CGO_ENABLED: "0" },
    all: true,
    reject: false,
  });
  expect(exitCode, all).toBe(0);
});

it("the cache key of the hooks does not depend on their tests", () => {
  const sources = programSources(hooksProgram).join("");
  expect(sources).toContain("module raft-stress/hooks");
  expect(sources).toContain("func main()");
  expect(sources).not.toContain("func TestGolden(");
});
