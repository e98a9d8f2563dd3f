// Makes a given server win an election without a hook in the Raft. It uses only what a network and
// a clock can do, so whatever a Raft does wrong meanwhile is a real bug.
import type { Message } from "@raft-stress/raft/test";
import { serverNames } from "@raft-stress/timeline";
import type { MessageRule } from "../net/message-rules.ts";
import { checkHadTime, checkServer, timeoutOf } from "./arguments.ts";
import { type ApiMethods, describeCluster, type TestContext, withinText } from "./context.ts";
import { UsageError } from "./errors.ts";

/** Slowing the rivals' clocks keeps them from timing out and raising their terms. */
const slowRate = 0.001;
const slowMs = 2000;
/**
 * Between the slow phases, the clocks run normally, because a server may refuse votes until its
 * leader has been silent for a timeout.
 */
const normalMs = 1500;
/** The clocks stay slow until the first heartbeats of the winner have arrived. */
const afterWinMs = 20;

export function electionMethods(
  context: TestContext,
): ApiMethods<"elect" | "tryElect" | "campaign"> {
  const { cluster, view, script, messages, slowed } = context;
  const { simulation } = cluster;
  let elections = 0;
  let isElecting = false;

  const setSlowed = (isSlow: (server: number) => boolean) => {
    for (const server of cluster.servers) {
      const wanted = isSlow(server);
      if (wanted === slowed.has(server)) continue;
      cluster.setClockRate(server, wanted ? slowRate : context.clockRates[server]!);
      if (wanted) slowed.add(server);
      else slowed.delete(server);
    }
  };

  /**
   * Gives a server the advantage in elections until `isDone` returns true. Returns whether it did.
   */
  const favour = async (server: number, isDone: () => boolean, timeoutMs: number) => {
    if (isElecting) throw new UsageError("cannot run while another election is being decided");
    isElecting = true;
    const election = ++elections;
    const rule: MessageRule = {
      name: `electing S${server}`,
      action: { type: "drop" },
      matches: (read) => read().from !== server && obstructsElection(context, read()),
    };
    messages.rules.push(rule);
    // A leader with a slow clock would rely on its lease for too long.
    const isRival = (other: number) => other !== server && view.role(other)?.isLeader === false;
    const endMs = simulation.nowMs + timeoutMs;
    let hasSucceeded = false;
    for (let isSlow = true; !hasSucceeded && endMs - simulation.nowMs >= 1; isSlow = !isSlow) {
      setSlowed((other) => isSlow && isRival(other));
      const waitMs = Math.min(isSlow ? slowMs : normalMs, endMs - simulation.nowMs);
      hasSucceeded = await script.waitFor(isDone, waitMs);
    }
    messages.remove(rule);
    isElecting = false;
    const restore = () => election === elections && setSlowed(() => false);
    simulation.wakeTester("restores the clocks", restore, afterWinMs * 1000);
    if (!hasSucceeded) checkHadTime(timeoutMs);
    return hasSucceeded;
  };

  const tryElect = async (server: number, timeoutMs: number): Promise<boolean> => {
    if (view.leads(server)) return true;
    if (!view.isMajority(server)) return false;
    simulation.trace.test(`elect S${server}`);
    return favour(server, () => view.leads(server), timeoutMs);
  };

  return {
    async campaign({ site }, server, options = {}) {
      const timeoutMs = timeoutOf(options);
      const before = view.role(checkServer(server, cluster.size));
      if (before === undefined || before.isLeader || cluster.isPaused(server))
        throw new UsageError(`needs a running server that is not a leader, got S${server}`);
      simulation.trace.test(`let S${server} start an election`);
      // A higher term is not enough, because the server may have learned of it from a reply.
      const isCandidate = () =>
        (view.role(server)?.term ?? 0) > before.term &&
        view.read(server, (raft) => raft.inspect?.().role) !== "follower";
      if (await favour(server, isCandidate, timeoutMs)) return;
      const summary = `S${server} started no election ${withinText(timeoutMs)}`;
      throw site.scenario("campaign", summary, describeCluster(context));
    },
    async tryElect(call, server, options = {}) {
      // Otherwise a test that expects false would pass because it forgot restart() or heal().
      const hasChance = view.isMajority(checkServer(server, cluster.size));
      script.effect(call, hasChance, "never had a server that reaches a majority");
      return tryElect(server, timeoutOf(options));
    },
    async elect({ site }, server, options = {}) {
      const timeoutMs = timeoutOf(options);
      if (await tryElect(checkServer(server, cluster.size), timeoutMs)) return;
      const seen = describeCluster(context);
      if (!view.isMajority(server))
        throw site.mistake(`S${server} cannot be elected, because it reaches no majority`, seen);
      const supporters = view.supporters(server);
      if (view.isMajority(server, supporters))
        throw site.scenario("elect", `S${server} was not elected ${withinText(timeoutMs)}`, seen);
      const ahead = view.reachedBy(server).filter((other) => !supporters.includes(other));
      throw site.scenario(
        "outdated-log",
        `S${server} cannot be elected, because its log is not up to date`,
        `it is behind ${serverNames(ahead)}; use tryElect() if that may happen`,
      );
    },
  };
}

/** Whether a rival's message requests a vote or resets election timers. */
function obstructsElection({ view }: TestContext, { type, from, to, term }: Message): boolean {
  if (type === "Unknown") return view.role(from)?.isLeader === true;
  // Let stale requests through. A deposed leader must learn of the new term from a refusal, or it
  // would refuse all pre-votes.
  const isStale = term !== undefined && term < (view.role(to)?.term ?? 0);
  return type !== "Other" && !type.endsWith("Reply") && !isStale;
}
