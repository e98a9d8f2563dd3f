import { labFaults, mixedFaults } from "@raft-stress/plans";
import { fullMesh, type Links, oneWayCut, partition } from "../net/links.ts";
import { FaultPhase } from "../scenarios/beyond/fault-phase.ts";
import { heal } from "../scenarios/beyond/liveness.ts";
import { injectRounds } from "../scenarios/beyond/rounds.ts";
import {
  checkArgument,
  checkDuration,
  checkFunction,
  checkOptions,
  checkServer,
  checkServers,
} from "./arguments.ts";
import { type ApiMethods, awaitDeliveries, type TestContext } from "./context.ts";
import { UsageError } from "./errors.ts";
import type { ApiCall } from "./script.ts";
import { TaskGroup } from "./tasks.ts";

type FaultMethodName = "partition" | "cut" | "heal" | "crash" | "restart" | "pause" | "resume";

const defaultFaultsMs = 10_000;
/** With a faster clock, the heartbeats of a correct leader could count as a storm of RPCs. */
const maxClockRate = 10;

/**
 * Resets the network and the service to their defaults for users' tests, at the start and after
 * random faults.
 */
export function resetCluster({ cluster }: Pick<TestContext, "cluster">): void {
  cluster.network.longDelays = false;
  cluster.network.cutsInFlight = true;
  cluster.snapshotInterval = Infinity;
}

export function faultMethods(
  context: TestContext,
): ApiMethods<FaultMethodName | "crashAtNextWrite" | "setClockRate" | "randomFaults"> {
  const { lab, cluster, script, clockRates } = context;
  const { size } = cluster;
  let hasRandomFaults = false;
  const isRunning = (server: number) => cluster.isAlive(server);
  const isPaused = (server: number) => cluster.isPaused(server);
  const setLinks = (call: ApiCall, links: Links | undefined) => {
    script.effect(call, `${links}` !== `${cluster.network.links}`, "changed no link");
    cluster.setLinks(links);
  };
  return {
    partition(call, ...requested) {
      const groups = requested.map((group) => checkServers(group, size));
      const rest = cluster.servers.filter((server) => !groups.flat().includes(server));
      const links = partition(size, ...groups, rest);
      checkArgument(
        `${links}` !== `${fullMesh(size)}`,
        "groups that separate some servers",
        requested,
      );
      setLinks(call, links);
    },
    cut(call, from, to) {
      const cut = oneWayCut(size, checkServers(from, size), checkServers(to, size));
      checkArgument(`${cut}` !== `${fullMesh(size)}`, "two different servers", [from, to]);
      setLinks(call, cluster.network.links?.and(cut) ?? cut);
    },
    heal: (call) => setLinks(call, undefined),
    async crash(call, requested) {
      const servers = checkServers(requested, size);
      script.effect(call, servers.some(isRunning), "crashed no server");
      // All crashes begin in this event, so no server outlives another.
      await Promise.all(servers.map((server) => cluster.crash(server)));
    },
    async restart(call, requested) {
      const servers = checkServers(requested, size);
      script.effect(call, servers.length > 0, "started no server");
      await Promise.all(servers.map((server) => cluster.crash(server)));
      await lab.startAndConnect(...servers);
      for (const server of servers) await awaitDeliveries(context, server);
    },
    pause(call, requested) {
      const servers = checkServers(requested, size).filter(isRunning);
      script.effect(call, !servers.every(isPaused), "paused no server");
      for (const server of servers) cluster.pause(server);
    },
    resume(call, requested) {
      // During shrinking, a crash may have been replaced by a pause.
      const servers = checkServers(requested, size).filter(isRunning);
      script.effect(call, servers.some(isPaused), "resumed no server");
      for (const server of servers) cluster.resume(server);
    },
    setClockRate(call, requested, rate) {
      const servers = checkServers(requested, size);
      const isRate = typeof rate === "number" && rate >= 0.001 && rate <= maxClockRate;
      checkArgument(isRate, `a rate from 0.001 to ${maxClockRate}`, rate);
      if (!cluster.simulation.isVirtual) throw new UsageError("cannot be used with --clock real");
      const rounded = Math.round(rate * 1000) / 1000;
      const isChange = servers.some((server) => clockRates[server] !== rounded);
      script.effect(call, isChange, "changed no clock");
      for (const server of servers) {
        context.slowed.delete(server);
        clockRates[server] = rounded;
        cluster.setClockRate(server, rounded);
      }
    },
    crashAtNextWrite(call, server, moment = "before") {
      checkArgument(moment === "before" || moment === "after", '"before" or "after"', moment);
      const point = { at: "save", nth: 1, moment } as const;
      const { crashed } = cluster.armCrash(checkServer(server, size), point);
      const record = (hasCrashed: boolean) => script.effect(call, hasCrashed, "crashed no server");
      record(false);
      void crashed.then(() => record(true));
    },
    async randomFaults({ site }, workload, options = {}) {
      checkFunction(workload);
      checkOptions(options, "durationMs");
      const durationMs = Math.ceil(checkDuration(options.durationMs ?? defaultFaultsMs));
      checkArgument(durationMs >= 100, "a durationMs of at least 100", durationMs);
      if (hasRandomFaults) throw new UsageError("is already running");
      hasRandomFaults = true;
      const phase = new FaultPhase(lab, { minMs: durationMs, maxMs: durationMs });
      script.faultsEndMs = phase.endMs;
      const tasks = new TaskGroup();
      const { random } = phase;
      // Some bugs appear only if other faults are absent.
      const faults = random
        .shuffled([...mixedFaults, labFaults.clockRates])
        .slice(0, random.between(2, 6));
      if (random.chance(50)) cluster.snapshotInterval = Math.floor(random.logUniform(1, 50));
      phase.background("random faults", () => injectRounds(phase, faults, { hasCommands: false }));
      void script.background(workload, site, tasks);
      await phase.sleep(durationMs);
      await phase.join();
      lab.step("after the random faults");
      await heal(phase, cluster.servers);
      resetCluster(context);
      hasRandomFaults = false;
      clockRates.fill(1);
      await script.stopTasks(tasks);
    },
  };
}
