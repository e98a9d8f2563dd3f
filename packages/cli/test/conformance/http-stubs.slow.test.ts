// Users of 2.0.0 have copied these stubs and this adapter from its manual, so they must keep
// working with the real axios and Express.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { runLines } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { npmEnvironment } from "../support/npm.ts";
import { fileOf } from "../support/rafts.ts";
import { runBodies } from "../support/user-tests.ts";

/** Routes, and requests for them that must end alike with the stubs and with sockets. */
const probes = `
  import axios from "axios";
  import express from "express";
  export const app = express().use(express.json());
  app.post("/api/echo", (req, res) => res.json({ ...req.body, ...req.query, at: new Date(0) }));
  app.get("/busy", (req, res) => res.status(503).send({ retry: true }));
  app.get("/empty", (req, res) => res.status(204).end());
  app.get("/silent", () => {});
  export async function probe(baseURL) {
    const client = axios.create({ baseURL, proxy: false });
    const headers = { "content-type": "application/json" };
    const post = { method: "POST", headers, body: '{"a":1}' };
    const outcomes = await Promise.all([
      fetch(baseURL + "/api/echo?b=2", post).then((reply) => reply.json()),
      fetch(baseURL + "/busy").then(({ ok, status }) => [ok, status]),
      fetch(baseURL + "/empty").then((reply) => reply.text()),
      fetch(baseURL + "/silent", { signal: AbortSignal.timeout(50) }).catch(({ name }) => name),
      client.post("/api/echo", { a: 1 }, { params: { b: 2 } }).then(({ data }) => data),
      client.get("/busy").catch(({ code, response }) => [code, response.status, response.data]),
      client.get("/silent", { timeout: 50 }).catch(({ code }) => code),
      client.get("/silent", { signal: AbortSignal.timeout(50) }).catch(({ code }) => code),
    ]);
    return JSON.stringify(outcomes);
  }`;

/** A Raft that reads its settings and listens while it is loaded. */
const server = `
  import axios from "axios";
  import { makeRaft } from "raft-stress/raft";
  import { app, probe } from "./probes.js";
  try { new MessageChannel(); } catch {}
  const urls = ["http://" + process.env.NODE_ID, ...process.env.PEERS.split(",")].sort();
  const peers = urls.map((url) => ({
    request: (name, body, done) =>
      axios.post(url + "/raft/" + name, body, { timeout: 200 })
        .then(({ data }) => done(data), () => done()),
  }));
  export const node = { probe, start: (env) => (node.raft = makeRaft({ ...env, peers })) };
  app.post("/raft/:name", (req, res) => res.json(node.raft.handlers[req.params.name](req.body)));
  app.listen(3000);`;

const hooks = `
  node,
  raft: node.start({ ...env, apply: async ({ index, command }) => adapter.apply(index, command) }),
  propose: (command) => node.raft.start(command),
  state() {
    const view = node.raft.inspect();
    const log = { length: view.lastIndex, at: (i) => ({ term: view.termAt(i + 1) }) };
    const { role, currentTerm: term, commitIndex } = view;
    return { role, term, commitIndex, log, votedFor: adapter.ids[view.votedFor] };
  }`;

const adapter = `
  import axios from "axios";
  import express from "express";
  import { createAdapter } from "raft-stress/raft/adapter";
  import { stubAxios, stubExpress, stubFetch } from "./stubs.js";

  export async function makeRaft(env) {
    const adapter = createAdapter(env, (n) => \`node\${n}\`);
    stubFetch(adapter, (url) => url.hostname);
    stubAxios(axios);
    const receive = stubExpress(express);
    process.env.NODE_ID = adapter.id;
    process.env.PEERS = adapter.peers.map((id) => \`http://\${id}\`).join(",");
    const { node } = await import("./server.js");
    return adapter.raft({ receive, ${hooks} });
  }`;

describe("the copied stubs for HTTP", () => {
  let cwd: string;
  beforeAll(async () => {
    cwd = project({
      "package.json": '{ "type": "module" }',
      "stubs.js": readFileSync(fileOf("packages/cli/test/fixtures/http/stubs.js"), "utf8"),
      "adapter.js": adapter,
      "server.js": server,
      "probes.js": probes,
      "real.js": `import { app, probe } from "./probes.js";
        const server = app.listen(0, "127.0.0.1", async () => {
          console.log(await probe("http://127.0.0.1:" + server.address().port));
          server.close().closeAllConnections();
        });`,
    });
    const args = ["install", "--prefer-offline", "--no-audit", "axios@1", "express@5"];
    await execa("npm", args, { cwd, env: npmEnvironment });
  });

  it("answer and time out like real sockets", async () => {
    const { stdout } = await execa(process.execPath, ["real.js"], { cwd });
    const probe = "await c.call(0, (node) => node.probe('http://node1'))";
    const body = `assert.equal(${probe}, ${JSON.stringify(stdout)});`;
    const results = await runBodies({ body }, { raft: join(cwd, "adapter.js") });
    expect(results.body!.failure?.reason).toBeUndefined();
  });

  it("run a Raft repeatably, with all checks on", async () => {
    const args = "--raft adapter.js TestPersist32C -n 1 --check-determinism --strict --json -";
    const { stdout, stderr, exitCode } = await execute(args.split(" "), { cwd });
    expect([exitCode, runLines(stdout).length], stderr).toEqual([0, 1]);
  });
});
