// Installs raft-stress with npm, as users do, and runs the command outside the repository.
// `.ci/versions install` runs the installations from a git URL.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { installedCommands, installedProject } from "./support/installation.ts";
import { npmEnvironment as own } from "./support/npm.ts";
import { fileOf } from "./support/rafts.ts";

const raft = `
  import type { MakeRaft, RaftEnv } from "@raft-stress/raft/api";
  import { makeRaftWith } from "@raft-stress/raft";
  export const makeRaft: MakeRaft = (env: RaftEnv) => makeRaftWith({ sendIntervalMs: 20 })(env);
`;
const service = `
  import type { KvModule } from "raft-stress/kv";
  import { makeClerk, makeServer } from "@raft-stress/kv";
  export { makeClerk, makeServer };
  const service: KvModule = { makeClerk, makeServer };
  const port: number = service;
`;
const compilerOptions = { module: "nodenext", strict: true, noEmit: true, types: ["raft-stress"] };

it("from npm pack: runs everything, and has the types of the interfaces", async () => {
  const cwd = await installedProject({
    "tsconfig.json": JSON.stringify({ compilerOptions }),
    "raft.ts": raft,
    "kv.ts": service,
  });
  const command = join(installedCommands, "raft-stress");
  const run = async (...args: string[]) =>
    (await execa(command, args, { cwd, env: own, all: true, reject: false })).all;

  const npx = ["raft-stress", "TestBackup2B", "-n", "50", "-p", "4"];
  const { stdout } = await execa("npx", npx, { cwd, env: own });
  expect(stdout).toMatch(/\n50 passed, 0 failed$/);
  const ofUser = ["--raft", "raft.ts", "--kv", "kv.ts", "-n", "1"];
  expect(await run("TestBasicAgree2B", "TestBasic3A", ...ofUser)).toMatch(/\n2 passed, 0 failed$/);

  expect(await run("help", "go-lab")).toMatch(/^# From a Go lab/m);
  expect(await run("help", "notices")).toMatch(/^## commander .*^## preact /ms);
  const docs = join(installedCommands, "..", "raft-stress", "docs");
  const links = readdirSync(docs, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .flatMap((name) => {
      const targets = readFileSync(join(docs, name), "utf8").match(/(?<=\]\()[\w./-]+(?=[)#])/g);
      return (targets ?? []).map((target) => join(docs, dirname(name), target));
    });
  expect(links).toContain(join(docs, "../examples/go-lab"));
  expect(links.filter((link) => !existsSync(link))).toEqual([]);
  expect(await run("help", "docs/go-lab.md")).toMatch(/^# From a Go lab/m);
  // Under `npm test` this directory is on the PATH, but not in the user's shell.
  const PATH = `${installedCommands}:${process.env.PATH}`;
  const scripted = await execa(command, ["init", "other.ts"], {
    cwd,
    env: { ...own, PATH },
  });
  expect(scripted.stdout).toContain("node_modules/.bin/raft-stress --raft other.ts");

  expect(await run("init")).toMatch(/\nFirst test: .*raft-stress --raft my-raft\.ts Test/);
  const failing = ["TestInitialElection2A", "--raft", "my-raft.ts", "-n", "1", "-o", "logs"];
  expect(await run(...failing, "--report")).toMatch(/\nReport: logs\/report.html\n/);
  expect(await run("report", "logs")).toBe("logs/report.html");

  const compiler = [fileOf("node_modules/typescript/bin/tsc"), "--pretty", "false"];
  const types = await execa(process.execPath, compiler, { cwd, reject: false });
  expect(types.stdout).toBe(
    "kv.ts(6,9): error TS2322: Type 'KvModule' is not assignable to type 'number'.",
  );
});
