import type { ApplyMessage, MakeRaft, RaftEnv } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { SimCluster } from "../../src/cluster/cluster.ts";
import { ImplementationError } from "../../src/sim/errors.ts";
import type { Simulation } from "../../src/sim/simulation.ts";
import { commandsUpTo, encodeSnapshot } from "../support/commands.ts";
import { fixedLeader, silent, silentWith } from "../support/fixed-leader.ts";
import { newSimulation, rejectionOf, runScript, type WorldOptions } from "../support/world.ts";

interface ClusterWorld {
  readonly cluster: SimCluster;
  readonly simulation: Simulation;
  /** Starts and connects all servers. */
  startAll(): Promise<void>;
}

async function onCluster<T>(
  makeRaft: MakeRaft,
  script: (world: ClusterWorld) => Promise<T>,
  { snapshots = false, ...options }: WorldOptions & { snapshots?: boolean } = {},
): Promise<T> {
  const simulation = newSimulation(options);
  const cluster = new SimCluster(simulation, makeRaft, { servers: 3, snapshots });
  const startAll = async () => {
    for (let server = 0; server < 3; server++) await cluster.start(server);
    for (let server = 0; server < 3; server++) cluster.connect(server);
  };
  return await runScript(simulation, () => script({ cluster, simulation, startAll }));
}

/** A Raft with a handler for "Ping" that records its environments, by server and boot. */
function recording(): {
  makeRaft: MakeRaft;
  envs: RaftEnv[][];
  killed: string[];
  pinged: number[];
} {
  const envs: RaftEnv[][] = [[], [], []];
  const killed: string[] = [];
  const pinged = [0, 0, 0];
  const makeRaft = silentWith((env) => {
    const boot = envs[env.me]!.push(env);
    return {
      kill: () => void killed.push(`S${env.me} boot ${boot}`),
      handlers: { Ping: () => `pong ${++pinged[env.me]!} of boot ${boot}` },
    };
  });
  return { makeRaft, envs, killed, pinged };
}

const bytes = (text: string) => new TextEncoder().encode(text);
const text = (encoded: Uint8Array) => new TextDecoder().decode(encoded);
const none = new Uint8Array(0);

describe("start", () => {
  it("does not connect the server", async () => {
    const { makeRaft, envs, pinged } = recording();
    await onCluster(makeRaft, async ({ cluster, simulation }) => {
      for (const server of [0, 1, 2]) await cluster.start(server);
      expect([0, 1, 2].map((server) => cluster.isConnected(server))).toEqual([false, false, false]);
      expect(await envs[0]![0]!.peers[1]!.call("Ping", 1)).toBeUndefined();
      cluster.connect(0);
      expect(await envs[0]![0]!.peers[1]!.call("Ping", 1)).toBeUndefined();
      cluster.connect(1);
      expect(await envs[0]![0]!.peers[1]!.call("Ping", 1)).toBe("pong 1 of boot 1");
      expect(await envs[1]![0]!.peers[0]!.call("Ping", 1)).toBe("pong 1 of boot 1");
      expect(await envs[0]![0]!.peers[2]!.call("Ping", 1)).toBeUndefined();
      expect(pinged).toEqual([1, 1, 0]);
      await simulation.sleep(0);
    });
  });

  it("passes a server its number, a peer for each server, and its persisted state", async () => {
    const { makeRaft, envs } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      const first = envs[2]![0]!;
      expect([first.me, first.peers.length, first.persister.stateSize()]).toEqual([2, 3, 0]);
      first.persister.save(bytes("state"), bytes("snapshot"));
      await cluster.start(2);
      const second = envs[2]![1]!;
      expect(text(second.persister.readState())).toBe("state");
      expect(text(second.persister.readSnapshot())).toBe("snapshot");
      expect(second.persister).not.toBe(first.persister);
    });
  });

  it("first crashes a running server", async () => {
    const { makeRaft, killed } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      await cluster.start(1);
      expect(killed).toEqual(["S1 boot 1"]);
      expect(cluster.isConnected(1)).toBe(false);
      expect(cluster.isAlive(1)).toBe(true);
    });
  });

  it("leaves one running server if it is called several times at once", async () => {
    const { makeRaft, envs, killed } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      await Promise.all([cluster.start(1), cluster.start(1), cluster.start(1)]);
      cluster.connect(1);
      const answers = await Promise.all(
        envs[1]!.map(({ peers }) => peers[0]!.call("Ping", 1)).slice(-1),
      );
      expect(answers).toEqual(["pong 1 of boot 1"]);
      expect(killed.toSorted()).toEqual(
        envs[1]!.slice(0, -1).map((_, boot) => `S1 boot ${boot + 1}`),
      );
    });
  });

  it("does not reconnect the peers of an earlier boot", async () => {
    const { makeRaft, envs, pinged } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll, simulation }) => {
      await startAll();
      const former = envs[1]![0]!;
      await cluster.start(1);
      cluster.connect(1);
      let answered = false;
      const callsBefore = cluster.network.totalCalls;
      void former.peers[0]!.call("Ping", 1).then(() => {
        answered = true;
      });
      former.peers[2]!.request("Ping", 1, () => {
        answered = true;
      });
      await simulation.sleep(8000);
      expect(answered).toBe(false);
      expect(cluster.network.totalCalls).toBe(callsBefore);
      expect(pinged[0]! + pinged[2]!).toBe(0);
      expect(await envs[0]![0]!.peers[1]!.call("Ping", 1)).toBe("pong 1 of boot 2");
    });
  });

  it("passes each boot its own random numbers, which depend only on the seed", async () => {
    const draws = async () => {
      const { makeRaft, envs } = recording();
      await onCluster(makeRaft, async ({ cluster, startAll }) => {
        await startAll();
        await cluster.start(0);
      });
      return envs.flat().map((env) => env.random.next());
    };
    const first = await draws();
    expect(first).toHaveLength(4);
    expect(new Set(first).size).toBe(4);
    expect(await draws()).toEqual(first);
  });
});

describe("crash", () => {
  it("keeps the state saved before it, and ignores later saves", async () => {
    const { makeRaft, envs } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      const former = envs[0]![0]!;
      former.persister.save([bytes("be"), bytes("fore")], bytes("snapshot"));
      await cluster.crash(0);
      former.persister.save(bytes("after"), none);
      await cluster.start(0);
      former.persister.save(bytes("long after"), none);
      const next = envs[0]![1]!.persister;
      expect([text(next.readState()), text(next.readSnapshot())]).toEqual(["before", "snapshot"]);
    });
  });

  it("ignores saves by kill()", async () => {
    const makeRaft = silentWith((env) => ({
      kill: () => env.persister.save(bytes("in kill()"), none),
    }));
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      await cluster.crash(0);
      expect(cluster.largestState()).toEqual({ server: 0, bytes: 0 });
    });
  });

  it("ends the server's timers, sleeps, calls, deliveries and log lines", async () => {
    const seen: string[] = [];
    const envs: RaftEnv[] = [];
    const makeRaft = silentWith((env) => {
      envs.push(env);
      return { handlers: { Ping: () => "pong" } };
    });
    await onCluster(
      makeRaft,
      async ({ cluster, startAll, simulation }) => {
        await startAll();
        const env = envs[0]!;
        env.clock.setTimeout(() => seen.push("timer"), 1);
        void env.clock.sleep(1).then(() => seen.push("sleep"));
        env.peers[1]!.request("Ping", 1, () => seen.push("reply"));
        void env.peers[1]!.call("Ping", 1).then(() => seen.push("call"));
        void env.apply({ type: "command", index: 1, command: 1 }).then(() => seen.push("applied"));
        env.log("INFO", "before its death");
        await cluster.crash(0);
        env.log("INFO", "after its death");
        await simulation.sleep(8000);
        expect(seen).toEqual([]);
        expect(cluster.logs.maxIndex).toBe(0);
        expect(simulation.trace.text()).toMatch(/INFO S0 #\d+ before its death/);
        expect(simulation.trace.text()).not.toContain("after its death");
      },
      { traceLevel: "debug" },
    );
  });

  it("fails the run if the server calls env.apply() afterwards", async () => {
    const envs: RaftEnv[] = [];
    const makeRaft = silentWith((env) => {
      envs.push(env);
      return {};
    });
    const deliversLate = onCluster(makeRaft, async ({ cluster, startAll, simulation }) => {
      await startAll();
      await cluster.crash(0);
      void envs[0]!.apply({ type: "command", index: 1, command: 1 });
      expect(cluster.logs.maxIndex).toBe(0);
      await simulation.sleep(1);
    });
    await expect(deliversLate).rejects.toThrow(
      "S0 called env.apply() after kill(): a stopped server must not deliver messages",
    );
  });

  it("makes calls of start() and getState() return without a result", async () => {
    await onCluster(fixedLeader, async ({ cluster, startAll }) => {
      await startAll();
      expect(await cluster.getState(0)).toEqual({ term: 1, isLeader: true });
      await cluster.crash(0);
      await cluster.crash(0);
      expect(cluster.isAlive(0)).toBe(false);
      expect(await cluster.getState(0)).toBeUndefined();
      expect((await cluster.startCommand(0, 1)).isLeader).toBe(false);
      expect(cluster.network.dispatched(0)).toBe(0);
    });
  });

  it("makes calls at the same time return without a result", async () => {
    const { makeRaft } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      const [state, result] = [cluster.getState(1), cluster.startCommand(1, "x")];
      const crashed = cluster.crash(1);
      expect([await state, (await result).isLeader]).toEqual([undefined, false]);
      await crashed;
    });
  });

  it("makes calls to the server fail, as those to a disconnected server do", async () => {
    const { makeRaft, envs, pinged } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll, simulation }) => {
      cluster.network.longDelays = true;
      await startAll();
      const replies = Promise.all(
        Array.from({ length: 50 }, () => envs[0]![0]!.peers[1]!.call("Ping", 1)),
      );
      await cluster.crash(1);
      expect(await replies).toEqual(new Array(50).fill(undefined));
      expect(simulation.nowMs).toBeLessThan(1);
      const late = Promise.all(
        Array.from({ length: 50 }, () => envs[0]![0]!.peers[1]!.call("Ping", 1)),
      );
      expect(await late).toEqual(new Array(50).fill(undefined));
      expect(simulation.nowMs).toBeGreaterThan(6000);
      expect(simulation.nowMs).toBeLessThan(7001);
      // Connected, but still down.
      cluster.connect(1);
      const connectedMs = simulation.nowMs;
      const failedCalls = Promise.all(
        Array.from({ length: 50 }, () => envs[0]![0]!.peers[1]!.call("Ping", 1)),
      );
      expect(await failedCalls).toEqual(new Array(50).fill(undefined));
      expect(simulation.nowMs).toBeGreaterThan(connectedMs + 6000);
      expect(pinged[1]).toBe(0);
    });
  });

  it("ignores promises that kill() rejects", async () => {
    const makeRaft = silentWith((env) => {
      let reject = (_: Error): void => {};
      const forever = new Promise<never>((_, fail) => {
        reject = fail;
      });
      if (env.me === 0) env.clock.setTimeout(() => void env.peers[1]!.call("Wait", 1), 10);
      return { handlers: { Wait: () => forever }, kill: () => reject(new Error("killed")) };
    });
    await onCluster(makeRaft, async ({ cluster, startAll, simulation }) => {
      await startAll();
      await simulation.sleep(50);
      await cluster.crash(1);
      await simulation.sleep(500);
    });
  });
});

describe("connect and disconnect", () => {
  it("can be repeated, and affect both directions at once", async () => {
    const { makeRaft, envs } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      const ping = async (from: number, to: number) =>
        (await envs[from]![0]!.peers[to]!.call("Ping", 1)) !== undefined;
      cluster.disconnect(1);
      cluster.disconnect(1);
      expect([await ping(0, 1), await ping(1, 0), await ping(0, 2), await ping(2, 0)]).toEqual([
        false,
        false,
        true,
        true,
      ]);
      cluster.connect(1);
      cluster.connect(1);
      expect([await ping(0, 1), await ping(1, 0), await ping(1, 2), await ping(1, 1)]).toEqual([
        true,
        true,
        true,
        true,
      ]);
    });
  });

  it("accept a server that is down, but start disconnects it again", async () => {
    const { makeRaft, envs } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      await cluster.crash(2);
      cluster.connect(2);
      expect(cluster.isConnected(2)).toBe(true);
      await cluster.start(2);
      expect(cluster.isConnected(2)).toBe(false);
      expect(await envs[0]![0]!.peers[2]!.call("Ping", 1)).toBeUndefined();
      cluster.connect(2);
      expect(await envs[0]![0]!.peers[2]!.call("Ping", 1)).toBe("pong 1 of boot 2");
    });
  });

  it("do not connect a server to a disconnected one", async () => {
    const { makeRaft, envs } = recording();
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      cluster.disconnect(0);
      cluster.disconnect(1);
      cluster.connect(1);
      expect(await envs[1]![0]!.peers[0]!.call("Ping", 1)).toBeUndefined();
      expect(await envs[1]![0]!.peers[2]!.call("Ping", 1)).toBe("pong 1 of boot 1");
    });
  });
});

describe("proposeToAll", () => {
  it("calls start() on each running server in order, in events of their own", async () => {
    const asked: string[] = [];
    let simulation: Simulation | undefined;
    const makeRaft = silentWith((env) => ({
      start(command) {
        asked.push(
          `S${env.me} takes ${command} in event ${simulation!.events} of ` +
            `S${simulation!.currentServer}`,
        );
        return { index: 5 + env.me, term: 2, isLeader: env.me !== 0 };
      },
    }));
    await onCluster(makeRaft, async (world) => {
      simulation = world.simulation;
      await world.startAll();
      world.cluster.disconnect(2);
      const before = simulation.events;
      let commands = 0;
      const accepted = await world.cluster.proposeToAll(() => ++commands);
      expect(asked).toEqual(
        [0, 1, 2].map(
          (server) =>
            `S${server} takes ${server + 1} in event ${before + server + 1} of S${server}`,
        ),
      );
      expect(accepted).toEqual([
        { server: 1, index: 6, term: 2 },
        { server: 2, index: 7, term: 2 },
      ]);
      await world.cluster.crash(1);
      expect(await world.cluster.proposeToAll(() => ++commands)).toEqual([
        { server: 2, index: 7, term: 2 },
      ]);
      expect(commands).toBe(5);
    });
  });

  it("returns at once if no server is running", async () => {
    await onCluster(silent, async ({ cluster }) => {
      expect(await cluster.proposeToAll(() => 1)).toEqual([]);
    });
  });

  it("skips a server that crashes at the same time", async () => {
    const asked: number[] = [];
    const makeRaft = silentWith((env) => ({
      start() {
        asked.push(env.me);
        return { index: 1, term: 1, isLeader: true };
      },
    }));
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      const offer = cluster.proposeToAll(() => 1);
      void cluster.crash(1);
      expect((await offer).map(({ server }) => server)).toEqual([0, 2]);
      expect(asked).toEqual([0, 2]);
    });
  });

  it("reports the server whose start() throws", async () => {
    const makeRaft = silentWith((env) => ({
      start() {
        if (env.me === 1) throw new Error("boom");
        return { index: -1, term: 0, isLeader: false };
      },
    }));
    const error = await rejectionOf(
      onCluster(makeRaft, async ({ cluster, startAll }) => {
        await startAll();
        await cluster.proposeToAll(() => 1);
      }),
    );
    expect(error).toBeInstanceOf(ImplementationError);
    expect(error.message).toBe("S1 threw in start(): Error: boom");
  });
});

describe("the service", () => {
  it("records the applied commands of each server", async () => {
    await onCluster(fixedLeader, async ({ cluster, startAll, simulation }) => {
      await startAll();
      expect(await cluster.startCommand(0, "x")).toEqual({ index: 1, term: 1, isLeader: true });
      expect((await cluster.startCommand(1, "y")).isLeader).toBe(false);
      await simulation.sleep(300);
      expect(cluster.logs.committed(1)).toEqual({ count: 3, command: "x" });
      expect(cluster.logs.maxIndex).toBe(1);
    });
  });

  it("calls snapshot() while it applies a command, before the next one", async () => {
    const seen: string[] = [];
    const makeRaft = silentWith((env) => {
      if (env.me === 0) {
        for (let index = 1; index <= 11; index++) {
          void env
            .apply({ type: "command", index, command: index })
            .then(() => seen.push(`taken ${index}`));
        }
      }
      return {
        snapshot: (index, snapshot) => seen.push(`snapshot(${index}) of ${snapshot.length > 0}`),
      };
    });
    await onCluster(
      makeRaft,
      async ({ startAll, simulation }) => {
        await startAll();
        await simulation.sleep(5);
      },
      { snapshots: true },
    );
    expect(seen.slice(7, 11)).toEqual(["taken 8", "snapshot(9) of true", "taken 9", "taken 10"]);
  });

  it("starts from the persisted snapshot", async () => {
    const messages: ApplyMessage[] = [{ type: "command", index: 4, command: 40 }];
    let boot = 0;
    const makeRaft = silentWith((env) => {
      if (env.me !== 0) return {};
      if (boot++ === 0) env.persister.save(none, encodeSnapshot(3, [null, 10, 20, 30]));
      else for (const message of messages) void env.apply(message);
      return {};
    });
    await onCluster(
      makeRaft,
      async ({ cluster, startAll, simulation }) => {
        await startAll();
        await cluster.start(0);
        await simulation.sleep(1);
        expect(commandsUpTo(cluster.logs, 0, 4)).toEqual([null, 10, 20, 30, 40]);
      },
      { snapshots: true },
    );
  });

  it("keeps the commands that were applied before a crash", async () => {
    await onCluster(fixedLeader, async ({ cluster, startAll, simulation }) => {
      await startAll();
      await cluster.startCommand(0, 7);
      await simulation.sleep(300);
      await cluster.crash(1);
      expect(cluster.logs.committed(1)).toEqual({ count: 3, command: 7 });
    });
  });

  it("passes each server its own copy of a command", async () => {
    const commands: unknown[] = [];
    const makeRaft = silentWith(() => ({
      start: (command) => {
        commands.push(command);
        return { index: 1, term: 1, isLeader: true };
      },
    }));
    await onCluster(makeRaft, async ({ cluster, startAll }) => {
      await startAll();
      const command = { key: "k" };
      await cluster.startCommand(0, command);
      await cluster.startCommand(1, command);
      expect(commands).toEqual([command, command]);
      expect(commands[0]).not.toBe(commands[1]);
    });
  });
});

describe("an implementation of the wrong shape", () => {
  const raftLike = (changes: object) => (env: RaftEnv) => ({ ...silent(env), ...changes });
  const without = (name: string) => raftLike({ [name]: undefined });

  it.each([
    [
      "a promise that waits for too long",
      (env: RaftEnv) => env.clock.sleep(60_001).then(() => silent(env)),
      "MakeRaft returned a promise that is still pending: it may await simulated files, and " +
        "timers for 60 s, but no message or real I/O; start such work without awaiting it",
    ],
    ["nothing", () => undefined, "MakeRaft must return a Raft, got undefined"],
    ["null", () => null, "MakeRaft must return a Raft, got null"],
    [
      "no start()",
      without("start"),
      "MakeRaft must return a Raft with a method start(), got undefined",
    ],
    [
      "no getState()",
      without("getState"),
      "MakeRaft must return a Raft with a method getState(), got undefined",
    ],
    [
      "no snapshot()",
      without("snapshot"),
      "MakeRaft must return a Raft with a method snapshot(), got undefined",
    ],
    [
      "no kill()",
      raftLike({ kill: true }),
      "MakeRaft must return a Raft with a method kill(), got boolean",
    ],
    [
      "no handlers",
      without("handlers"),
      "MakeRaft must return a Raft with `handlers`, RPC handlers by method name",
    ],
    [
      "a handler that is none",
      raftLike({ handlers: { Vote() {}, Append: undefined } }),
      "MakeRaft must return a Raft whose handlers are functions, got undefined for the " +
        "handler of Append",
    ],
  ])("is reported for %s from MakeRaft", async (_, makeRaft, sentence) => {
    const error = await rejectionOf(onCluster(makeRaft as MakeRaft, ({ startAll }) => startAll()));
    expect(error).toBeInstanceOf(ImplementationError);
    expect(error.message).toBe(`S0 threw in MakeRaft: TypeError: ${sentence}`);
  });

  it.each([
    [
      "start()",
      "a promise",
      { start: async () => ({ index: 1, term: 1, isLeader: true }) },
      "{ index, term, isLeader }",
    ],
    ["start()", "5", { start: () => 5 }, "{ index, term, isLeader }"],
    ["start()", "undefined", { start: () => undefined }, "{ index, term, isLeader }"],
    [
      "start()",
      "{ term: 1, isLeader: true }",
      { start: () => ({ term: 1, isLeader: true }) },
      "{ index, term, isLeader }",
    ],
    ["start()", "1n", { start: () => 1n }, "{ index, term, isLeader }"],
    [
      "getState()",
      "a promise",
      { getState: async () => ({ term: 1, isLeader: true }) },
      "{ term, isLeader }",
    ],
    [
      "getState()",
      "{ isLeader: false }",
      { getState: () => ({ isLeader: false }) },
      "{ term, isLeader }",
    ],
  ])("is reported if %s returns %s", async (method, answer, changes, expected) => {
    const error = await rejectionOf(
      onCluster(raftLike(changes) as MakeRaft, async ({ cluster, startAll }) => {
        await startAll();
        await cluster.getState(0);
        await cluster.startCommand(0, 1);
      }),
    );
    expect(error.message).toBe(`S0 returned ${answer} from ${method}, expected ${expected}`);
  });

  it("is reported for errors of start(), getState() and kill()", async () => {
    const boom = (): never => {
      throw new Error("boom");
    };
    for (const method of ["start", "getState", "kill"]) {
      const error = await rejectionOf(
        onCluster(raftLike({ [method]: boom }) as MakeRaft, async ({ cluster, startAll }) => {
          await startAll();
          if (method === "start") await cluster.startCommand(1, 1);
          if (method === "getState") await cluster.getState(1);
          await cluster.crash(1);
        }),
      );
      expect(error.message).toBe(`S1 threw in ${method}(): Error: boom`);
    }
  });
});
