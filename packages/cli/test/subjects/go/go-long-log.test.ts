// A copy of examples/go-server whose threshold for snapshots no ordinary plan reaches.
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, start } from "../../support/command.ts";
import { fileOf } from "../../support/rafts.ts";

const faults = `package main

import ("log"; "os"; "strings"; "time")

var fault = os.Getenv("FAULT")

func chatter(lines, bytes int) {
	for range lines {
		log.Print(strings.Repeat("x", bytes))
		time.Sleep(time.Millisecond)
	}
}

func init() {
	if len(os.Args) != 3 || os.Args[1] != "0" { return }
	switch fault {
	case "needs-all": go chatter(1, 2<<20)
	case "prints-gigabytes": go chatter(1200, 1<<20)
	}
}
`;

describe.runIf(has("linux", "go"))("a server that takes a snapshot after 1,000 entries", () => {
  let cwd: string;
  beforeAll(() => {
    cwd = newDirectory();
    cpSync(fileOf("examples/go-server"), cwd, { recursive: true });
    const edit = (name: string, from: string, to: string) => {
      const text = readFileSync(join(cwd, name), "utf8");
      expect(text).toContain(from);
      writeFileSync(join(cwd, name), text.replace(from, to));
    };
    edit("raft.go", "snapshotThreshold = 50", "snapshotThreshold = 1000");
    edit("store.go", "maps.Copy(s.values, values)", 'if fault != "drops-data" { $& }');
    edit(
      "replication.go",
      "r.isMajority(replicas)",
      '$& && (fault != "needs-all" || replicas > 2)',
    );
    edit(
      "cluster_test.go",
      ") State(",
      ") LongLogWrites() int { return 2200 }\nfunc (RaftStressCluster) state(",
    );
    writeFileSync(join(cwd, "faults.go"), faults);
  });

  async function run(FAULT: string, ...args: string[]) {
    const logs = newDirectory();
    const options = ["-n", "1", "--seed", "1", "--explain-budget", "0", "--no-report", "-o", logs];
    const ended = await start(["--go", ".", ...args, ...options], { cwd, env: { FAULT } });
    return { ...ended, logs, text: `${ended.stderr} ${ended.stdout}`.replaceAll(/\s+/g, " ") };
  }

  it("is advised to run a long log, which finds its lost data", async () => {
    const short = await run("drops-data", "TestClusterKills");
    expect(short.text).toMatch(/Try a long log.* TestClusterLongLog -n 2.* 1 passed, 0 failed/);
    const long = await run("drops-data", "TestClusterLongLog");
    expect(long.text).toContain("an acknowledged write is missing");
    expect(long.text).toMatch(/Get\(\w+\) returned "" at .* but Put/);
    expect(long.exitCode).toBe(1);
  });

  it("passes a long log of its own length, with the invariants", { tags: "nightly" }, async () => {
    const { text, exitCode } = await run("", "TestClusterLongLog", "--stats");
    expect(text).toMatch(/13 invariants checked.* [23],\d\d\d acknowledged writes/);
    expect(text).toMatch(/values of up to 32,000 bytes, and states of up to [123]\d,\d{3},\d{3} /);
    expect(text).toMatch(/[1-9] snapshot installation/);
    expect(text).not.toContain("Try a long log");
    expect(exitCode).toBe(0);
  });

  it("may print more than 1 GB in a long log", { tags: "nightly" }, async () => {
    const { text } = await run("prints-gigabytes", "TestClusterLongLog");
    expect(text).toContain("1 passed, 0 failed");
  });

  it("has the long output of a failed trial run only in the log of that run", async () => {
    const { text, logs } = await run("needs-all", "TestClusterPartitions");
    expect(text).toContain("a trial run failed");
    const startsIn = (name: string) =>
      readFileSync(join(logs, name), "utf8").split("=== PLAN 0.000 s: step 1,").length - 1;
    const names = readdirSync(logs).filter((name) => name.endsWith(".log"));
    expect(new Set(names.map(startsIn))).toEqual(new Set([1]));
  });
});
