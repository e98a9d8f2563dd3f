import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { Outages } from "../../../../remote/src/outages.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { printed, start, until } from "../../support/command.ts";
import { TestRedis } from "../../support/redis.ts";

/** `seconds` has a `w` for each second with a worker. */
function after(seconds: string, outages = new Outages()): Outages {
  for (const second of seconds) outages.tick(second === "w");
  return outages;
}

it.each([
  ["ww..wwwwww", undefined],
  ["www.......", "when --for ended"],
  ["ww......ww", "for most of --for"],
])("a night with the workers %s lacks one: %s", (seconds, when) => {
  expect(after(seconds).whyIncomplete(10_000)).toEqual(when && expect.stringContaining(when));
});

it("waits for lost workers, but not for ever for a broken one or a full Redis", () => {
  const reason = (state: object, seconds: string) =>
    after(seconds, Object.assign(new Outages(), state)).reasonToStop()?.message;
  const [idle, busy] = [".".repeat(30), "w".repeat(30)];
  expect(reason({}, idle)).toBeUndefined();
  expect(reason({ brokenWorker: "ci-7" }, busy)).toBeUndefined();
  expect(reason({ brokenWorker: "ci-7" }, idle)).toBe("no worker is left: ci-7");
  expect(reason({ isRedisFull: true }, "ww")).toBeUndefined();
  expect(reason({ isRedisFull: true }, busy)).toContain("out of memory");
});

it("gives up on Redis and on lost workers in the end, unless --for limits the wait", () => {
  const withRedis = (seconds: string) => {
    const outages = after(seconds);
    outages.onWritten();
    return outages;
  };
  const long = ".".repeat(600);
  expect(after(".".repeat(120)).reasonToStop()?.message).toContain("no Redis for 2 minutes");
  expect(withRedis(`w${long}`).reasonToStop()?.message).toContain("no worker for 10 minutes");
  expect(withRedis(long).reasonToStop()).toBeUndefined();
  expect(after(`w${long}`).reasonToStop(true)).toBeUndefined();
});

describe.runIf(has("redis", "coreutils"))("serve", () => {
  async function cluster(script: string) {
    const redis = await TestRedis.start();
    onTestFinished(() => redis.stop());
    const cwd = newDirectory();
    const run = (args: readonly string[], env = {}) => {
      const started = start([...args, "--redis", redis.url, "--exec", script, "--shell"], {
        cwd,
        env,
      });
      onTestFinished(() => void started.kill("SIGKILL"));
      return started;
    };
    return { url: redis.url, cwd, run };
  }

  it("names and drops a broken worker, and gives its runs to another one", async () => {
    const { run } = await cluster('[ -z "$DISK" ] || rm -r "$DISK"');
    const disk = newDirectory();
    const serve = run(["serve", "-n", "6"]);
    const broken = run(["worker"], { TMPDIR: disk, DISK: disk });
    await printed(serve, new RegExp(`worker \\S+:${broken.pid} was dropped: `));
    run(["worker"]);
    expect(await serve).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/\n6 passed/) });
  });

  it.each(["wait", "unit-1"])("sends a unit again if Redis loses only its key %s", async (key) => {
    const { url, run } = await cluster("true");
    const client = new Redis(url);
    onTestFinished(() => client.disconnect());
    const serve = run(["serve", "-n", "6"]);
    await until(async () => (await client.keys("bull:*:unit-2")).length > 0);
    expect(await client.del(await client.keys(`bull:*:${key}`))).toBe(1);
    run(["worker"]);
    expect(await serve).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/\n6 passed/) });
  });

  it("goes on after Redis was full", async () => {
    const { url, cwd, run } = await cluster("touch started; while [ -e hold ]; do sleep 0.1; done");
    const client = new Redis(url);
    onTestFinished(() => client.disconnect());
    writeFileSync(join(cwd, "hold"), "");
    const serve = run(["serve", "-n", "6"]);
    const isFull = printed(serve, /Redis: OOM/);
    run(["worker"]);
    await until(() => existsSync(join(cwd, "started")));
    await client.config("SET", "maxmemory", "1");
    rmSync(join(cwd, "hold"));
    await isFull;
    await client.config("SET", "maxmemory", "0");
    expect(await serve).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/\n6 passed/) });
  });
});
