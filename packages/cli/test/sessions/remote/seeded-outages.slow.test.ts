// Whatever happens to serve, its workers and Redis, the results are those of a local command. The
// seed chooses the outages and their lengths; no assertion depends on what they interrupt.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { printed, runLines, start, until } from "../../support/command.ts";
import { FaultyProxy } from "../../support/proxy.ts";
import { TestRedis } from "../../support/redis.ts";

const outagesPerSeed = 4;
const runsPerStage = 8;

/** Each outage opens the next stage, so that runs are in progress and end during all of them. */
const script = `
  until [ -e stage$(($1 / ${runsPerStage})) ]; do sleep 0.3; done
  case $2 in *[0-3]) echo "Error: bad seed"; exit 1;; esac`;
const subject = ["--exec", "sh run.sh {iter} {seed}"];
const night = [...subject, "-n", `${runsPerStage * (outagesPerSeed + 2)}`, "-T", "1h"];

class Machine {
  readonly link: FaultyProxy;
  readonly #start: () => ReturnType<typeof start>;
  process: ReturnType<typeof start>;

  constructor(link: FaultyProxy, args: readonly string[], cwd: string) {
    this.link = link;
    this.#start = start.bind(null, [...args, "--redis", link.url], { cwd });
    this.process = this.#start();
  }

  async restart(signal?: NodeJS.Signals): Promise<void> {
    this.process.kill(signal);
    await this.process;
    this.process = this.#start();
    await this.connected();
  }

  /** A process that cannot connect when it starts gives up. */
  connected(): Promise<unknown> {
    return printed(this.process, /start workers with|waiting for commands/);
  }
}

/** Each starts an outage, and returns a function that ends it. */
const outages: Record<string, (machine: Machine, redis: TestRedis) => () => unknown> = {
  silence({ link }) {
    link.silence();
    return () => link.restore();
  },
  refusal({ link }) {
    link.refuse();
    return () => link.restore();
  },
  "dead connections"({ link }) {
    link.forget();
    return () => {};
  },
  freeze({ process }) {
    process.kill("SIGSTOP");
    return () => process.kill("SIGCONT");
  },
  kill: (machine) => () => machine.restart("SIGKILL"),
  stop: (machine) => () => machine.restart("SIGTERM"),
  "Redis restart": (_, redis) => () => redis.killAndRestart(),
};

const outage = fc.record({
  kind: fc.constantFrom(...Object.keys(outages)),
  ofServe: fc.boolean(),
  // Shorter and longer than a lock, a heartbeat and the life of the command's key.
  seconds: fc.constantFrom(0.1, 4, 8, 16),
});

describe.runIf(has("redis", "coreutils", "linux"))("outages", () => {
  const seeds = Array.from({ length: scaled(1) }, (_, i) => i + 1);

  it.concurrent.for(seeds)("of seed %i do not change the results", async (seed, context) => {
    const cwd = project({ "run.sh": script, stage0: "" });
    const openStage = (stage: number) => writeFileSync(join(cwd, `stage${stage}`), "");
    const textOf = (name: string) =>
      existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), "utf8") : "";
    const resultsIn = (name: string) =>
      runLines(textOf(name)).map((run) => [run.iteration, run.seed, run.outcome, run.reason]);
    const redis = await TestRedis.start();
    context.onTestFinished(() => redis.stop());
    const boot = async (...args: string[]) => {
      const machine = new Machine(await FaultyProxy.start(redis.url), args, cwd);
      context.onTestFinished(() => {
        machine.process.kill("SIGKILL");
        machine.link.stop();
      });
      await machine.connected();
      return machine;
    };
    const args = [...night, "--seed", `${seed}`];
    const serve = await boot("serve", ...args, "--resume", "night", "--json", "served.jsonl");
    const workers = [await boot("worker", ...subject, "-p", "2")];
    if (seed % 2 === 0) workers.push(await boot("worker", ...subject));
    await until(() => textOf("served.jsonl").includes('"type":"run"'));

    const plan = fc.sample(outage, { seed, numRuns: outagesPerSeed, unbiased: true });
    for (const [i, { kind, ofServe, seconds }] of plan.entries()) {
      const end = outages[kind]!(ofServe ? serve : workers[i % workers.length]!, redis);
      openStage(i + 1);
      await sleep(1000 * seconds);
      await end();
      await sleep(2000);
    }
    openStage(outagesPerSeed + 1);

    let served = await serve.process;
    // A run that has lost too many workers is left to the next command.
    if (served.stderr.includes("its worker was lost 4 times")) {
      await serve.restart();
      served = await serve.process;
    }
    const local = await start([...args, "--json", "local.jsonl"], { cwd });
    const end = ({ exitCode, stdout }: typeof local) => [exitCode, stdout.split("\n").at(-1)];
    expect(end(served), `${JSON.stringify(plan)}\n${served.stderr}`).toEqual(end(local));
    expect(resultsIn("served.jsonl")).toEqual(resultsIn("local.jsonl"));
  });
});
