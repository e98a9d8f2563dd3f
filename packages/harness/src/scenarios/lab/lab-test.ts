import type { KvModule } from "@raft-stress/kv/api";
import type { Raft } from "@raft-stress/raft/api";
import type { ClusterSizes, OptionalMethod } from "@raft-stress/results";
import {
  type CoverageCounter,
  type Job,
  mix32,
  type RequiredEvents,
  type Seed,
  scale32,
} from "@raft-stress/results";
import type { ClusterExtensions } from "../../cluster/observer.ts";
import type { Service } from "../../cluster/service.ts";
import { randomKeys, simulationSeed } from "../../sim/random.ts";
import type { Lab } from "./lab.ts";

/**
 * A part of a lab. 2A to 2D: Raft. 3A and 3B: the key/value service until 2024. 4A to 4C: the
 * key/value service since 2025. 2X and 3X: additional tests of Raft and of the service. 2P: the
 * rest of the paper. The user's own tests belong to no part.
 */
export type Part = RaftPart | "3A" | "3B" | "3X" | "4A" | "4B" | "4C" | "";
type RaftPart = "2A" | "2B" | "2C" | "2D" | "2X" | "2P";

/** Reports whether the tests can use an optional method. */
export function isUsable(raft: Raft, name: OptionalMethod): boolean {
  if (typeof raft[name] !== "function") return false;
  if (name === "snapshot") return raft.snapshotSupport !== "none";
  if (name === "changeMembers") return raft.inspect?.().members !== undefined;
  // A Raft may have a private transferLeadership() that chooses the successor itself.
  return name === "readIndex" || raft[name].length > 0 || !/^[^(]*\(\s*\)/.test(`${raft[name]}`);
}

/**
 * One test of a TypeScript Raft: of a lab, an additional built-in one, or a user's. It describes
 * the cluster that it needs, and has the script that runs on it. All runs share this object, so
 * whatever changes during a run belongs in the script's `Lab`.
 *
 * For example, `raftTest("2B", "Backup", 5, title, backup)` makes TestBackup2B, which has the alias
 * TestBackup3B and runs the function `backup` on five servers.
 */
export interface LabTest extends ClusterExtensions {
  /** The test's name in course editions where Raft is lab 2, e.g. `TestBackup2B`. */
  readonly name: string;
  /** The test's name in course editions where Raft is lab 3, e.g. `TestBackup3B`. */
  readonly alias: string;
  readonly part: Part;
  /**
   * The description that the course's tester prints: `leader backs up quickly over incorrect
   * follower logs`.
   */
  readonly title: string;
  readonly servers: ClusterSizes;
  /** Whether the network is reliable at the start of the test. */
  readonly reliable: boolean;
  /** Whether the service above Raft takes snapshots. */
  readonly snapshots: boolean;
  /** For a test of a fault, the events without which a pass says nothing about that fault. */
  readonly requires?: RequiredEvents;
  /** The rarer situations that the test is designed to provoke, for --stats. */
  readonly reaches?: readonly CoverageCounter[];
  /** The optional method that the Raft must have. */
  readonly needs?: OptionalMethod | undefined;
  /** The service above Raft. Defaults to the tester's log of applied commands. */
  readonly service?: ServiceUnderTest;
  /** In part 2X, returns the test of one run. By default the seed generates its plan. */
  withPlan?(seed: string, plan?: string): LabTest;
  readonly plan?: string;
  /**
   * Returns if the test passes, and throws if it fails. `kv` is the module that `service` needs.
   */
  run(lab: Lab, kv: KvModule): Promise<void>;
}

export interface ServiceUnderTest {
  /** The exports that the module under test must have. */
  readonly needs: readonly (keyof KvModule)[];
  /** Creates the service from the module under test. */
  of(kv: KvModule): Service;
}

/** Creates a test of Raft. `script` runs between the test's first and last line of output. */
export function raftTest(
  part: RaftPart,
  name: string,
  servers: ClusterSizes,
  title: string,
  script: (lab: Lab) => Promise<void>,
  network: "reliable" | "unreliable" = "reliable",
): LabTest {
  return {
    name: `Test${name}${part}`,
    alias: `Test${name}3${part[1]}`,
    part,
    title,
    servers,
    reliable: network === "reliable",
    snapshots: part === "2D",
    async run(lab) {
      lab.begin();
      await script(lab);
      // Each step of a plan has its own limit.
      lab.end(part === "2X" ? Infinity : undefined);
    },
  };
}

/**
 * The number of servers in the run with this seed. Small clusters are more frequent: they are
 * faster, and they expose most Raft bugs.
 */
export function clusterSize(sizes: ClusterSizes, seed: Seed): number {
  if (typeof sizes === "number") return sizes;
  const key = mix32(mix32(randomKeys.clusterSize, seed.high), seed.low);
  return sizes[
    Math.min(scale32(mix32(key, 1), sizes.length), scale32(mix32(key, 2), sizes.length))
  ]!;
}

/** Returns a job's cluster size, for reporting a run that produced no result. */
export function serversOf(sizes: ClusterSizes, job: Job): number {
  return clusterSize(sizes, simulationSeed(job));
}
