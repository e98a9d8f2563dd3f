import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { bundle, RaftThread } from "../../testing/raft-thread.mjs";
import { runLines, start } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { fileOf, jobsOf } from "../support/rafts.ts";
import { runBodies } from "../support/user-tests.ts";

const fixture = (name: string) => fileOf(`packages/cli/test/fixtures/http/${name}`);
const example = fileOf("examples/http/raft.ts");

function run(raft: string, args: string, FAULT = "") {
  const options = { cwd: newDirectory(), env: { FAULT } };
  return execute(["--raft", raft, "--seed", "1", ...args.split(" ")], options);
}

describe("a Raft that uses HTTP", () => {
  it.each([
    ["node:http and fetch", example],
    ["Express and axios", fixture("express.js")],
    ["Fastify", fixture("fastify.js")],
  ])("runs repeatably with %s, and all its messages are read", async (_, raft) => {
    const args = "TestPersist32C -n 1 --check-determinism --strict --json -";
    const { stdout, stderr, exitCode } = await run(raft, args);
    expect([exitCode, runLines(stdout).length], stderr).toEqual([0, 1]);
  });

  it("runs on the real clock, where each server has its own files", async () => {
    const cwd = newDirectory();
    writeFileSync(join(cwd, "raft.json"), "of a real run");
    const args = ["--raft", example, "TestPersist12C", "-n", "1", "--clock", "real"];
    const { stdout, exitCode } = await start(args, { cwd });
    expect(exitCode, stdout).toBe(0);
    expect(readFileSync(join(cwd, "raft.json"), "utf8")).toBe("of a real run");
  });

  it("fails for a vote that only its response shows", async () => {
    vi.stubEnv("FAULT", "vote");
    onTestFinished(() => void vi.unstubAllEnvs());
    const raft = await bundle(fixture("express.js"));
    const thread = new RaftThread({ raft, settings: { confirmFailures: false } });
    onTestFinished(() => thread.close());
    let cause: string | undefined;
    for (const job of jobsOf("TestManyElections2A", [1, 2, 3]))
      cause ??= (await thread.run([job]))[0]!.failure?.cause;
    expect(cause).toContain("Stale Requests Refused is violated: a vote is granted");
  });

  it("is told which addresses belong to no server", async () => {
    const args = "TestInitialElection2A -n 1 --explain-budget 0";
    const { stdout } = await run(fixture("fastify.js"), args, "hosts");
    expect(stdout.replaceAll(/\s+/g, " ")).toMatch(
      /HTTP requests to raft-\d:8080, .* were refused; the servers listen on 0:8080, 1:8080/,
    );
    expect(stdout).not.toContain("check the Raft's timers");
  });

  it("has the adapter that the guide shows", () => {
    const body = /^export.*/ms.exec(readFileSync(example, "utf8"))![0];
    expect(readFileSync(fileOf("docs/guides/typescript-raft.md"), "utf8")).toContain(body);
  });
});

describe("the simulated HTTP", () => {
  /** Runs each function on S0 in a test of its own, and returns the reasons of the failures. */
  async function failuresOf(functions: Readonly<Record<string, string>>, before = "") {
    const bodies = Object.entries(functions).map(([name, code]) => [
      name,
      `${before} await c.call(0, async (node) => { ${code} }); await c.sleep(100);`,
    ]);
    const results = await runBodies(Object.fromEntries(bodies), {
      raft: fixture("probes-raft.js"),
    });
    expect(Object.keys(results)).toEqual(Object.keys(functions));
    const failed = Object.entries(results).filter(([, { failure }]) => failure);
    return Object.fromEntries(failed.map(([name, { failure }]) => [name, failure!.reason]));
  }

  it("answers, fails and times out like real sockets", async () => {
    const script = `
      import { createServer } from "node:net";
      import { probe, server } from "${pathToFileURL(fixture("probes.js"))}";
      const listen = (it) => new Promise((done) =>
        it.listen(0, "127.0.0.1", () => done("http://127.0.0.1:" + it.address().port)));
      const other = createServer();
      const [base, closed] = [await listen(server), await listen(other)];
      other.close();
      console.log(await probe(base, closed));
      process.exit();`;
    const { stdout } = await execa(process.execPath, ["--input-type=module", "-e", script]);
    const compare = (host: string) =>
      `const outcomes = await node.probe("http://${host}:3000", "http://${host}:3001");
       assert.deepEqual(JSON.parse(outcomes), ${stdout});`;
    expect(await failuresOf({ peer: compare("s1"), self: compare("localhost") })).toEqual({});
  });

  it("loses requests in a partition, and only those to other servers", async () => {
    const cut = `
      await assert.rejects(fetch("http://s1:3000/empty"), (e) => e.cause.code === "ECONNRESET");
      assert.equal((await fetch("http://localhost:3000/empty")).status, 204);`;
    expect(await failuresOf({ cut }, "await c.partition([0], [1, 2]);")).toEqual({});
  });

  it("finds the server of a request", async () => {
    const failures = await failuresOf({
      early: "assert.equal(await node.early, 204);",
      proxy: `const proxy = { protocol: "http", host: "proxy", port: 1 };
        assert.equal((await node.axios.get("http://s1:3000/empty", { proxy })).status, 204);`,
      closed: `node.server.close();
        await assert.rejects(fetch("http://s0:3000/"), (e) => e.cause.code === "ECONNREFUSED");`,
      post: `assert.equal(await node.adapter.post("http://s0:3000/echo", {}), true);
        for (const path of ["busy", "307", "reset"])
          assert.equal(await node.adapter.post("http://s0:3000/" + path, {}), false);`,
    });
    expect(failures).toEqual({});
  });

  it("fails the run for mistakes and uncaught errors", async () => {
    const serve = (listener: string) =>
      `node.http.createServer(${listener}).listen(1000); fetch("http://s0:1000");`;
    expect(
      await failuresOf({
        handler: serve('() => { throw new Error("in handler"); }'),
        listener: serve('(req) => req.resume().on("end", () => { throw new Error("in end"); })'),
        unhandled: 'node.http.get("http://nobody");',
        port: "node.http.createServer().listen(NaN);",
        post: 'await node.adapter.post("http://s0:1000/", {});',
        socket: 'process.getBuiltinModule("net").connect(3000, "s1");',
        receive: 'node.adapter.send("S1", {});',
      }),
    ).toEqual({
      handler: expect.stringContaining("in handler"),
      listener: expect.stringContaining("in end"),
      unhandled: expect.stringContaining("connect ECONNREFUSED nobody:80"),
      port: expect.stringContaining("server.listen(NaN): it needs a port number"),
      post: expect.stringContaining("needs a route of this node, got http://s0:1000/"),
      socket: expect.stringContaining("sockets and gRPC, with adapter.call()"),
      receive: expect.stringContaining("adapter.raft() needs a function receive"),
    });
  });
});
