import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { start } from "../../support/command.ts";
import { project } from "../../support/project.ts";
import { fileOf } from "../../support/rafts.ts";

const read = (path: string) => readFileSync(fileOf(path), "utf8");

/** S1 exits at its first start. */
const failedJoin = `package main

import ("log"; "os")

func init() {
	if len(os.Args) == 3 && os.Args[1] == "1" && os.Mkdir(os.Args[2]+"/tried", 0o700) == nil {
		log.Fatal("the first server is not ready")
	}
}
`;

it.runIf(has("linux", "go"))("names exits and separate clusters in a trial run", async () => {
  const fixture = "packages/go/test/fixtures/faulty-fsm";
  const cwd = project({
    "go.mod": read("examples/hashicorp-raft/go.mod"),
    "go.sum": read("examples/hashicorp-raft/go.sum"),
    "cluster_test.go": read(`${fixture}/cluster_test.go.txt`),
    "main.go": read(`${fixture}/main.go.txt`).replace('{"0", "1", "2"}', "{config.LocalID}"),
    "join.go": failedJoin,
  });
  const { stderr, exitCode } = await start(["--go", ".", "TestClusterKills", "-n", "1"], { cwd });
  expect(stderr).toContain("founded 3 separate clusters, with the voters {S0} {S1} {S2}");
  expect(stderr).toMatch(/S1 exited .*"the first server is not ready".* isRestart = true/);
  expect(stderr).not.toContain("StaleReads");
  expect(exitCode).toBe(3);
});
