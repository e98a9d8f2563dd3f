import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { serverWithStateMachine } from "../../support/hashicorp-servers.ts";
import { execute } from "../../support/in-process.ts";

it.runIf(has("linux", "go"))("names exits and separate clusters in a trial run", async () => {
  const args = ["--go", serverWithStateMachine("faulty-fsm"), "TestClusterKills", "-n", "1"];
  const { stderr, exitCode } = await execute(args, { env: { FAULT: "founds-alone" } });
  expect(stderr).toContain("founded 3 separate clusters, with the voters {S0} {S1} {S2}");
  expect(stderr).toMatch(/S1 exited .*"the first server is not ready".* isRestart = true/);
  expect(stderr).not.toContain("StaleReads");
  expect(exitCode).toBe(3);
});
