import { describe, expect, it } from "vitest";
import { Cluster } from "./support/cluster.ts";

/** The probability of each event in a step of the schedule. */
interface FaultRates {
  readonly lost: number;
  readonly duplicate: number;
  readonly crash: number;
  readonly crashInEvent: number;
  readonly partition: number;
  readonly propose: number;
  readonly compact: number;
  /** Changes of members, reads and transfers of leadership. */
  readonly members?: number;
}

const SCHEDULES: Record<string, FaultRates> = {
  "loss and reordering": {
    lost: 0.15,
    duplicate: 0.05,
    crash: 0,
    crashInEvent: 0,
    partition: 0,
    propose: 0.1,
    compact: 0.01,
  },
  "crashes in quick succession": {
    lost: 0.05,
    duplicate: 0.05,
    crash: 0.02,
    crashInEvent: 0.02,
    partition: 0,
    propose: 0.1,
    compact: 0.02,
  },
  "many duplicates": {
    lost: 0.05,
    duplicate: 0.4,
    crash: 0.005,
    crashInEvent: 0.005,
    partition: 0.002,
    propose: 0.05,
    compact: 0.02,
  },
  "partitions that come and go": {
    lost: 0.02,
    duplicate: 0.02,
    crash: 0.003,
    crashInEvent: 0.005,
    partition: 0.02,
    propose: 0.15,
    compact: 0.005,
  },
  "changes of members": {
    lost: 0.05,
    duplicate: 0.05,
    crash: 0.005,
    crashInEvent: 0.005,
    partition: 0.01,
    propose: 0.05,
    compact: 0.01,
    members: 0.03,
  },
};

const STEPS = 3000;
const SEEDS = 25;

/**
 * Delivers packets in random order, some of them twice or not at all. Servers crash between and
 * during events, and restart.
 */
function runSchedule(cluster: Cluster, rates: FaultRates, servers: number): void {
  const { random } = cluster;
  let command = 0;
  for (let i = 0; i < STEPS; i += 1) {
    const server = random.int(0, servers);
    const dice = random.next();
    if (random.next() < rates.crash) cluster.crash(server);
    if (rates.members !== undefined && random.next() < rates.members)
      cluster.useLeader(server, random.int(0, 3));
    if (random.next() < rates.partition) cluster.sides[server] = random.int(0, 2);
    if (cluster.incarnations[server] === undefined && random.next() < 0.2) cluster.start(server);
    if (dice < rates.propose) {
      command += 1;
      cluster.propose(server, command);
    } else if (dice < rates.propose + rates.compact) {
      cluster.compact(server);
    } else if (cluster.packets.length === 0 || dice > 0.8) {
      cluster.passTime(random.int(0, random.next() < 0.1 ? 400 : 40));
    } else {
      movePacket(cluster, rates);
    }
  }
}

/** Delivers or loses a random packet. At most 200 packets are in flight. */
function movePacket(cluster: Cluster, rates: FaultRates): void {
  const { random, packets } = cluster;
  const at = random.int(0, packets.length);
  if (random.next() < rates.lost || packets.length > 200) {
    cluster.lose(at, random.next() < 0.5);
    return;
  }
  const crash =
    random.next() < rates.crashInEvent
      ? random.next() < 0.5
        ? "before saving"
        : "before sending"
      : undefined;
  cluster.deliver(at, random.next() < rates.duplicate, crash);
}

/**
 * Starts all servers and delivers all packets in order. Throws if the servers do not apply a
 * command within 20 s.
 */
function heal(cluster: Cluster, servers: number): void {
  cluster.sides.fill(0);
  for (let server = 0; server < servers; server += 1)
    if (cluster.incarnations[server] === undefined) cluster.start(server);
  const command = -1;
  const before = cluster.oracle.applies.length;
  for (let ms = 0; ms < 20_000; ms += 10) {
    cluster.passTime(10);
    while (cluster.packets.length > 0) cluster.deliver(0);
    if (!cluster.restoreMembers()) continue;
    const done = cluster.oracle.applies.indexOf(command, before) + 1;
    if (
      done > 0 &&
      cluster.incarnations.every((incarnation) => incarnation!.service.length >= done)
    )
      return;
    if (ms % 1000 !== 0) continue;
    for (let server = 0; server < servers; server += 1) cluster.propose(server, command);
  }
  const applied = cluster.incarnations.map((incarnation) => incarnation!.service.length);
  throw new Error(`no agreement 20 s after healing: lastApplied of the servers is ${applied}`);
}

describe.each([3, 5])("Figure 3 on random schedules of %i servers", (servers) => {
  describe.each(Object.entries(SCHEDULES))("%s", (_, rates) => {
    it.each(Array.from({ length: SEEDS }, (_, i) => i + 1))(
      "seed %i: the properties hold, and the servers agree after healing",
      (seed) => {
        const cluster = new Cluster(servers, seed * 1000 + servers);
        runSchedule(cluster, rates, servers);
        heal(cluster, servers);
        expect(cluster.oracle.leaders).toBeGreaterThan(0);
        const [first, ...others] = cluster.incarnations.map((incarnation) =>
          incarnation!.service.slice(0, cluster.oracle.applies.indexOf(-1) + 1),
        );
        expect(first!.length).toBeGreaterThan(0);
        for (const other of others) expect(other).toEqual(first);
      },
    );
  });
});

describe("the random schedules", () => {
  it("cause many leader changes and commits", () => {
    let leaders = 0;
    let commits = 0;
    for (let seed = 1; seed <= 10; seed += 1) {
      const cluster = new Cluster(3, seed);
      runSchedule(cluster, SCHEDULES["crashes in quick succession"]!, 3);
      leaders += cluster.oracle.leaders;
      commits += cluster.oracle.applies.length;
    }
    expect(leaders).toBeGreaterThan(30);
    expect(commits).toBeGreaterThan(30);
  });
});
