// Installs raft-stress with npm, as users do, and runs the command outside the repository.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { environment } from "./support/command.ts";
import { project } from "./support/project.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const at = (path: string) => join(root, path);

/** npm reads settings from the environment, and `npm test` writes its own there. */
const withoutNpm = Object.fromEntries(
  Object.keys(process.env).flatMap((name) => (/^npm_/i.test(name) ? [[name, undefined]] : [])),
);
const own = { ...environment, ...withoutNpm, NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS };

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

// Both installations use one folder, because npm then installs the other packages only once.
describe("an installed raft-stress", () => {
  // The path contains a space.
  const cwd = join(
    project({
      "my project/package.json": "{}",
      "my project/tsconfig.json": JSON.stringify({ compilerOptions }),
      "my project/raft.ts": raft,
      "my project/kv.ts": service,
    }),
    "my project",
  );

  async function install(what: string): Promise<void> {
    // npm 12 installs from git only if it is allowed.
    const flags = ["--prefer-offline", "--no-audit", "--allow-git=root"];
    await execa("npm", ["install", ...flags, what], { cwd, env: own });
  }

  async function run(...args: string[]): Promise<string> {
    const command = join("node_modules", ".bin", "raft-stress");
    const options = { cwd, env: own, all: true, reject: false } as const;
    return (await execa(command, args, options)).all;
  }

  // git-submodule is a script of the shell.
  it.runIf(has("git", "coreutils"))(
    "from a git URL: npm builds it",
    { tags: "nightly" },
    async () => {
      await install(`git+${pathToFileURL(root).href}`);
      expect(await run("TestBackup2B", "--raft", "raft.ts")).toMatch(/\n10 passed, 0 failed$/);
    },
  );

  it("from npm pack: runs everything, and has the types of the interfaces", async () => {
    const packages = project({});
    await execa("npm", ["pack", "--pack-destination", packages], { cwd: root, env: own });
    await install(join(packages, readdirSync(packages)[0]!));

    const npx = ["raft-stress", "TestBackup2B", "-n", "50", "-p", "4"];
    const { stdout } = await execa("npx", npx, { cwd, env: own });
    expect(stdout).toMatch(/\n50 passed, 0 failed$/);
    const ofUser = ["--raft", "raft.ts", "--kv", "kv.ts", "-n", "1"];
    expect(await run("TestBasicAgree2B", "TestBasic3A", ...ofUser)).toMatch(
      /\n2 passed, 0 failed$/,
    );
    if (has("go")) {
      const outcomes = at("packages/go/test/fixtures/outcomes");
      expect(await run("--go", outcomes, "TestSleepsAnHour", "-n", "1")).toMatch(/\n1 passed, 0 f/);
    }

    expect(await run("help", "go-lab")).toMatch(/^# From a Go lab/m);
    expect(await run("help", "notices")).toMatch(/^## commander .*^## preact /ms);
    const docs = join(cwd, "node_modules", "raft-stress", "docs");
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
    const PATH = `${join(cwd, "node_modules", ".bin")}:${process.env.PATH}`;
    const scripted = await execa(
      join(cwd, "node_modules", ".bin", "raft-stress"),
      ["init", "other.ts"],
      {
        cwd,
        env: { ...own, PATH },
      },
    );
    expect(scripted.stdout).toContain("node_modules/.bin/raft-stress --raft other.ts");

    expect(await run("init")).toMatch(/\nFirst test: .*raft-stress --raft my-raft\.ts Test/);
    const failing = ["TestInitialElection2A", "--raft", "my-raft.ts", "-n", "1", "-o", "logs"];
    expect(await run(...failing, "--report")).toMatch(/\nReport: logs\/report.html\n/);
    expect(await run("report", "logs")).toBe("logs/report.html");

    const compiler = [at("node_modules/typescript/bin/tsc"), "--pretty", "false"];
    const types = await execa(process.execPath, compiler, { cwd, reject: false });
    expect(types.stdout).toBe(
      "kv.ts(6,9): error TS2322: Type 'KvModule' is not assignable to type 'number'.",
    );
  });
});
