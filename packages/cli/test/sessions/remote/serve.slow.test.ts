// Tests `serve` and `worker` with a real Redis. Workers, the command and Redis are killed
// meanwhile.

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createServer } from "node:tls";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { Redis } from "ioredis";
import { afterEach, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { environment, fixtures, logsIn, printed, runLines, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { TestRedis } from "../../support/redis.ts";
import { countsRefusals } from "../../support/small-rafts.ts";

/** The number of runs in the first test. */
const nightRuns = scaled(600);

const ended: (() => void)[] = [];
afterEach(() => {
  for (const end of ended.splice(0)) end();
});

async function startRedis(...args: readonly string[]): Promise<TestRedis> {
  const redis = await TestRedis.start(...args);
  ended.push(() => redis.stop());
  return redis;
}

function startWorker(url: string, ...args: readonly string[]) {
  const worker = start(["worker", "--redis", url, ...args], { timeoutMs: 600_000 });
  ended.push(() => worker.kill("SIGKILL"));
  return worker;
}

/** The results of the runs in a file of JSON lines. */
const resultsIn = (file: string) =>
  runLines(readFileSync(file, "utf8")).map(({ test, iteration, seed, outcome, traceHash }) =>
    [test, iteration, seed, outcome, traceHash].join(" "),
  );

const lastLine = (stdout: string) => stdout.split("\n").at(-1);

describe.runIf(has("redis"))("serve and worker", () => {
  it(`report each of ${nightRuns} runs once, although every process is killed`, async () => {
    const redis = await startRedis();
    const cwd = newDirectory();
    const night = ["TestBasicAgree2B", "-n", String(nightRuns), "--seed", "7"];
    const serve = (json: string) =>
      start(["serve", ...night, "--redis", redis.url, "--resume", "night", "--json", json], {
        cwd,
        timeoutMs: 600_000,
      });
    const first = serve("first.jsonl");
    let hasEnded = false;
    void first.then(() => {
      hasEnded = true;
    });
    const workers = [startWorker(redis.url), startWorker(redis.url), startWorker(redis.url)];
    const finished = () => {
      try {
        return readFileSync(join(cwd, "first.jsonl"), "utf8").split("\n").length;
      } catch {
        return 0;
      }
    };
    while (finished() < nightRuns / 8 && !hasEnded) await sleep(50);
    workers[0]!.kill("SIGKILL");
    startWorker(redis.url);
    await redis.killAndRestart();
    while (finished() < nightRuns / 3 && !hasEnded) await sleep(50);
    expect(hasEnded).toBe(false);
    first.kill("SIGKILL");
    await first;
    const second = await serve("second.jsonl");
    expect(lastLine(second.stdout)).toBe(`${nightRuns} passed, 0 failed`);
    expect(second.exitCode).toBe(0);

    const alone = await execute([...night, "--json", "alone.jsonl"], { cwd });
    expect(lastLine(alone.stdout)).toBe(`${nightRuns} passed, 0 failed`);
    const row = (stdout: string) => /│ Test.*│/.exec(stdout)?.[0];
    expect(row(second.stdout)).toBe(row(alone.stdout));
    // Runs that the first command had printed but not recorded were repeated, with the same
    // results.
    const byWorkers = new Set([
      ...resultsIn(join(cwd, "first.jsonl")),
      ...resultsIn(join(cwd, "second.jsonl")),
    ]);
    expect([...byWorkers].toSorted()).toEqual(resultsIn(join(cwd, "alone.jsonl")).toSorted());
  }, 600_000);

  it("run the user's Raft, and explain its failures as a single command does", async () => {
    const password = "opensesame";
    const redis = await startRedis("--requirepass", password);
    const url = redis.url.replace("//", `//:${password}@`);
    const worker = startWorker(url);
    const args = ["TestInitialElection2A", "-n", "12", "--seed", "4", "--stats", "--raft"];
    const cwd = newDirectory();
    const [serve, alone] = [
      await start(["serve", ...args, fixtures.sometimesDeaf, "--redis", url, "-o", "logs"], {
        cwd,
        env: { RAFT_STRESS_REPORT: "true" },
      }),
      await execute([...args, fixtures.sometimesDeaf], { cwd }),
    ];
    expect(serve.exitCode).toBe(1);
    expect(lastLine(serve.stdout)).toBe(lastLine(alone.stdout));
    // The lines below show the shortest run, which depends on how many runs there was time for.
    const cause = (stdout: string) => stdout.split("\n\n")[1]!.split("\n").slice(0, 2);
    expect(cause(serve.stdout)).toEqual(cause(alone.stdout));
    expect(cause(serve.stdout)[1]).toContain("TestInitialElection2A");
    expect(serve.stdout).toMatch(/^ {2}S\d refused S\d's RequestVote of term \d+/m);
    const log = /log: +(\S+)/.exec(serve.stdout)![1]!;
    expect(readFileSync(join(cwd, log), "utf8")).toContain("RequestVote");
    // The password stays out of all files, the output and the list of processes.
    const texts = readdirSync(join(cwd, "logs")).map((name) =>
      readFileSync(join(cwd, "logs", name), "utf8"),
    );
    expect(texts.some((text) => text.includes(`--redis ${redis.url}`))).toBe(true);
    if (process.platform === "linux")
      texts.push(readFileSync(`/proc/${worker.pid}/cmdline`, "utf8"));
    for (const text of [...texts, serve.stdout, serve.stderr]) expect(text).not.toContain(password);
    // Nothing stays in Redis.
    const store = new Redis(url);
    ended.push(() => store.disconnect());
    while ((await store.dbsize()) > 0) await sleep(100);
  });

  it("leave a run that keeps losing its worker to --resume, and do not blame it", async () => {
    const redis = await startRedis();
    const fragile = fileURLToPath(new URL("../../fixtures/fragile-worker.mjs", import.meta.url));
    let isOver = false;
    // Restarts the worker, as Kubernetes or systemd does.
    const keepWorker = async () => {
      while (!isOver)
        await execa(process.execPath, [fragile, "worker", "--redis", redis.url], {
          env: environment,
          reject: false,
          timeout: 50_000,
        });
    };
    ended.push(() => {
      isOver = true;
    });
    void keepWorker();
    const cwd = newDirectory();
    const night = ["TestBasicAgree2B", "-n", "20", "--resume", "night"];
    const serve = await start(["serve", ...night, "--redis", redis.url], { cwd });
    expect([serve.exitCode, lastLine(serve.stdout)]).toEqual([
      74,
      "19 passed, 0 failed, but no pass: status 74",
    ]);
    expect(serve.stderr).toMatch(/run 7 of .* its worker was lost 4 times/);
    const resumed = await execute(night, { cwd });
    expect([resumed.exitCode, lastLine(resumed.stdout)]).toEqual([0, "20 passed, 0 failed"]);
  });

  it("keep the log of every failure, up to --max-logs", async () => {
    const { url } = await startRedis();
    startWorker(url);
    const logsWith = async (...args: string[]) => {
      const logs = newDirectory();
      const night = ["TestInitialElection2A", "-n", "40", "--raft", countsRefusals];
      await start(["serve", ...night, "--redis", url, "-o", logs, ...args]);
      return logsIn(logs).length;
    };
    expect([await logsWith(), await logsWith("--max-logs", "9")]).toEqual([40, 9]);
  });

  it("refuse a Redis without a password on another machine, and a wrong password", async () => {
    const open = await execute(["serve", "2A", "--redis", "redis://redis.invalid:6379"]);
    expect(open.exitCode).toBe(2);
    expect(open.stderr).toBe(
      "raft-stress: --redis: redis://redis.invalid:6379 needs a password, " +
        "redis://:PASSWORD@redis.invalid:6379: " +
        "anyone who can write to it can run code on the workers",
    );
    const redis = await startRedis("--requirepass", "secret");
    const wrong = await start(["worker", "--redis", redis.url.replace("//", "//:guess@")]);
    expect(wrong.stderr).toBe(`raft-stress: --redis: ${redis.url} rejected the password`);
    expect(wrong.exitCode).toBe(2);
    const misspelt = await execute(["worker", "--redis", "redis:/:secret@127.0.0.1"]);
    expect(misspelt.stderr).toMatch(/ must be a URL such as .*, got 'redis:\/127\.0\.0\.1'$/);
    const unescaped = await execute(["worker", "--redis", redis.url.replace("//", "//:100%@")]);
    expect(unescaped.stderr).toMatch(/^raft-stress: --redis: in a password, write .* % as %25$/);
  });

  it("refuse a Redis that works without the password in its URL", async () => {
    // This form of the loopback address counts as another machine.
    const remote = (url: string) => url.replace("127.0.0.1", ":secret@[::ffff:7f00:1]");
    const args = ["serve", "TestBasicAgree2B", "-n", "1", "--redis"];
    const open = await start([...args, remote((await startRedis()).url)]);
    expect(open.stderr).toContain("also works without a password");
    expect(open.exitCode).toBe(2);
    const url = remote((await startRedis("--requirepass", "secret")).url);
    const serve = start([...args, url]);
    startWorker(url);
    expect((await serve).exitCode).toBe(0);
  });

  it("print a worker's command with the user's name, and without the password", async () => {
    const redis = await startRedis("--user", "alice", "on", ">secret", "~*", "&*", "+@all");
    const url = redis.url.replace("//", "//alice:secret@");
    const serve = start(["serve", "TestBasicAgree2B", "-n", "1", "--redis", `${url}/2`]);
    startWorker(`${url}/2`);
    const { stderr, exitCode } = await serve;
    expect(stderr).toContain(`worker --redis ${url.replace("secret", "PASSWORD")}/2 -p N`);
    expect([stderr.includes("secret"), exitCode]).toEqual([false, 0]);
  });

  it.each(["keyPrefix", "maxRetriesPerRequest"])("refuse ?%s= in the URL", async (name) => {
    const url = `${(await startRedis()).url}?${name}=1`;
    const { stderr, exitCode } = await execute(["serve", "2A", "--redis", url]);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(`remove ${name} from the URL`)]);
  });

  describe.runIf(has("openssl"))("with TLS", () => {
    const cwd = newDirectory();
    const [key, cert] = [join(cwd, "key.pem"), join(cwd, "cert.pem")];
    const trusting = { env: { NODE_EXTRA_CA_CERTS: cert } };
    const errorOf = async (url: string, options = {}) =>
      (await start(["worker", "--redis", url], options)).stderr;

    function makeCertificate() {
      const request = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost"];
      if (existsSync(cert)) return;
      spawnSync("openssl", [...request, "-keyout", key, "-out", cert]);
    }

    it("send the host's name, and say what is wrong with a certificate", async () => {
      makeCertificate();
      const names: unknown[] = [];
      const server = createServer(
        { key: readFileSync(key), cert: readFileSync(cert) },
        (client) => {
          names.push(client.servername);
          client.destroy();
        },
      ).listen(0, "127.0.0.1");
      ended.push(() => server.close());
      await once(server, "listening");
      const { port } = server.address() as AddressInfo;
      expect(await errorOf(`rediss://127.0.0.1:${port}`)).toContain(
        " is not trusted: self-signed certificate; to trust it, name its file",
      );
      expect(await errorOf(`rediss://127.0.0.1:${port}`, trusting)).toContain("for another host");
      await errorOf(`rediss://localhost:${port}`, trusting);
      expect(names.at(-1)).toBe("localhost");
    });

    it.each(["TLSv1.2", "TLSv1.3"])("say why Redis closes the connection: %s", async (version) => {
      makeCertificate();
      const files = ["--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", cert];
      const { url } = await startRedis(...files, "--tls-protocols", version);
      const tlsUrl = url.replace("redis://127.0.0.1", "rediss://localhost");
      expect(await errorOf(tlsUrl, trusting)).toContain("--tls-auth-clients no");
      expect(await errorOf(url)).toContain("If it expects TLS, use rediss://");
    });
  });

  it.each([
    ["INFO (NOPERM", ["--user", "default", "on", "nopass", "~*", "+@all", "-@dangerous"]],
    ["EVAL (NOPERM", ["--user", "default", "on", "nopass", "~*", "+@all", "-@scripting"]],
    ["EVAL (C", ["--cluster-enabled", "yes", "--dir", newDirectory()]],
  ])("end if Redis refuses %s...)", async (what, settings) => {
    const { url } = await startRedis(...settings);
    for (const args of [["serve", "2A"], ["worker"]]) {
      const { stderr, exitCode } = await start([...args, "--redis", url]);
      expect(stderr).toContain(`raft-stress: --redis: ${url} refuses ${what}`);
      expect(exitCode).toBe(3);
    }
  });

  it("end if Redis begins to refuse commands during the runs", async () => {
    const { url } = await startRedis();
    const serve = start(["serve", "2A", "--loop", "--redis", url]);
    const worker = startWorker(url);
    await printed(worker, /executing runs/);
    const store = new Redis(url);
    ended.push(() => store.disconnect());
    await store.acl("SETUSER", "default", "-@scripting");
    expect((await serve).stderr).toContain(`${url} refuses EVAL`);
    // 74 if it has results of finished runs.
    expect([3, 74]).toContain((await serve).exitCode);
    expect((await worker).stderr).toContain(`${url} refuses EVAL`);
    expect((await worker).exitCode).toBe(3);
  });

  it("report workers of another build by name", async () => {
    const redis = await startRedis();
    const store = new Redis(redis.url);
    ended.push(() => store.disconnect());
    const command = { id: "c", build: "raft-stress 9.9", from: "elsewhere:1" };
    await store.sadd("raft-stress:commands", "c");
    await store.set("raft-stress:command:c", JSON.stringify(command));
    const worker = startWorker(redis.url);
    const serve = start(["serve", "2A", "-n", "1", "--redis", redis.url]);
    let statuses: Record<string, string> = {};
    while (Object.keys(statuses).length === 0) {
      await sleep(50);
      statuses = await store.hgetall("raft-stress:workers:c");
    }
    expect(Object.values(statuses)[0]).toContain(`"refused":"raft-stress `);
    // Write the same status for the running command.
    const ids = (await store.smembers("raft-stress:commands")).filter((id) => id !== "c");
    for (const id of ids) await store.hset(`raft-stress:workers:${id}`, statuses);
    expect((await serve).exitCode).toBe(0);
    worker.kill();
    expect((await worker).stderr).toMatch(
      /elsewhere:1 uses raft-stress 9\.9, but this worker is raft-stress \d/,
    );
  });

  it.each([["serve", "2A"], ["worker"]])(
    "%s reports a cache whose path is too long for a socket",
    async (...args) => {
      const cache = join(newDirectory(), "ü".repeat(50));
      const socket = join(cache, "raft-stress", "redis", "socket");
      const { stderr, exitCode } = await start(args, { env: { XDG_CACHE_HOME: cache } });
      expect(stderr).toBe(
        `raft-stress: the Redis socket path, '${socket}', has ` +
          `${Buffer.byteLength(socket)} bytes, and the limit is ` +
          `${process.platform === "linux" ? 107 : 103}: set XDG_CACHE_HOME to a shorter path, or ` +
          "give --redis",
      );
      expect(exitCode).toBe(2);
    },
  );

  it("connect to each other on one machine without a URL", async () => {
    // Its Redis stands in the cache of the user.
    const env = { XDG_CACHE_HOME: newDirectory() };
    const serve = start(["serve", "2A", "-n", "2"], { env });
    await printed(serve, /start workers with/);
    const worker = start(["worker"], { env });
    ended.push(() => worker.kill("SIGKILL"));
    expect(lastLine((await serve).stdout)).toBe("6 passed, 0 failed");
  });
});
