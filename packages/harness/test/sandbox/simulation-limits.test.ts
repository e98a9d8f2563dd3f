import realFs from "node:fs";
import type realHttp from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeRaft } from "@raft-stress/raft";
import type { MakeRaft, RaftEnv } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { addProjectOf, missingModule } from "../../src/sandbox/project-files.ts";
import { withAmbient } from "../support/ambient.ts";
import type { Fs } from "../support/files.ts";
import { run } from "../support/runs.ts";

interface Given {
  readonly env: RaftEnv;
  readonly fs: Fs;
  readonly http: typeof realHttp;
  /** A file that exists in the project, but is hidden. */
  readonly path: string;
}

const idle: MakeRaft = (env) => ({
  start: () => ({ index: -1, term: 0, isLeader: false }),
  getState: () => ({ term: 0, isLeader: false }),
  snapshot() {},
  kill() {},
  handlers: { Ping: () => env.me },
});

const leadsAlone: MakeRaft = (env) => ({
  ...idle(env),
  getState: () => ({ term: 1, isLeader: true }),
});

/** Returns the outcome of a run, or the name of its error. `boot` chooses each server's Raft. */
async function resultOf(boot: (given: Given) => MakeRaft) {
  const root = realFs.mkdtempSync(join(tmpdir(), "project-"));
  const path = join(root, "servers.json");
  for (const name of [path, join(root, "package.json")]) realFs.writeFileSync(name, "{}");
  addProjectOf([join(root, "raft.ts")]);
  return withAmbient(async ({ requireBuiltin }) => {
    const [fs, http] = [requireBuiltin("fs") as Fs, requireBuiltin("http") as typeof realHttp];
    return run("TestInitialElection2A", (env) => boot({ env, fs, http, path })(env)).then(
      ({ outcome, failure }) => ({ outcome, text: failure?.notes?.join("\n") ?? "" }),
      ({ name, message }: Error) => ({ outcome: name, text: message }),
    );
  });
}

type Case = [name: string, outcome: string, isNamed: boolean, boot: (given: Given) => MakeRaft];

describe("a hidden file", () => {
  it.each<Case>([
    ["is read", "CannotSimulate", true, ({ fs, path }) => fs.readFileSync(path) && makeRaft],
    [
      "lists the peers",
      "CannotSimulate",
      true,
      ({ fs, path }) => (fs.existsSync(path) ? makeRaft : leadsAlone),
    ],
    [
      "has a setting that elections need",
      "CannotSimulate",
      true,
      ({ fs, path, env }) => {
        if (fs.existsSync(path)) return makeRaft;
        void env.peers[(env.me + 1) % 3]!.call("Ping", {});
        return idle;
      },
    ],
    ["is optional", "pass", false, ({ fs, path }) => (fs.existsSync(path) ? idle : makeRaft)],
    ["would not help", "fail", true, ({ fs, path }) => (fs.existsSync(path) ? leadsAlone : idle)],
    [
      "is the data of a broken Raft",
      "fail",
      false,
      ({ fs, path }) => {
        if (!fs.existsSync(path)) fs.writeFileSync(path, "");
        return idle;
      },
    ],
    [
      "is data that a Raft cannot start without",
      "crash",
      true,
      ({ fs, path }) => {
        fs.writeFileSync(path, fs.readFileSync(path));
        return makeRaft;
      },
    ],
  ])("that %s gives %s", async (_, outcome, isNamed, boot) => {
    const result = await resultOf(boot);
    expect([result.outcome, result.text.includes("servers.json")]).toEqual([outcome, isNamed]);
  });
});

describe("an upgrade", () => {
  const upgrading =
    (raft: MakeRaft, event = "upgrade") =>
    ({ http, env }: Given) => {
      const server = http.createServer((_, res) => res.writeHead(426).end());
      server.on(event, () => {}).listen(4000 + env.me);
      const headers = { connection: "Upgrade", upgrade: "websocket" };
      http.get(`http://localhost:${4000 + env.me}`, { headers }).on("error", () => {});
      return raft;
    };

  it.each<Case>([
    ["that the Raft needs", "CannotSimulate", true, upgrading(idle)],
    ["that the Raft does not need", "pass", false, upgrading(makeRaft)],
    ["that no server offers", "fail", false, upgrading(idle, "other")],
  ])("%s gives %s", async (_, outcome, isNamed, boot) => {
    const result = await resultOf(boot);
    expect([result.outcome, result.text.includes("websocket")]).toEqual([outcome, isNamed]);
  });

  it("does not excuse a violation of safety", async () => {
    expect((await resultOf(upgrading(leadsAlone))).outcome).toBe("fail");
  });
});

it.each([
  ["", "CannotSimulate"],
  [".missing", "crash"],
])("a module 'servers.json%s' that is not in the bundle gives %s", async (suffix, outcome) => {
  const result = await resultOf(({ path }) => {
    throw missingModule(path + suffix);
  });
  expect(result.outcome).toBe(outcome);
});
