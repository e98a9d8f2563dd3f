import { dateJumps } from "../beyond/clocks.ts";
import { crashesAtSaves } from "../beyond/crashes.ts";
import { FaultPhase, type Script } from "../beyond/fault-phase.ts";
import { withProgress } from "../beyond/liveness.ts";
import { type LabTest, raftTest } from "../lab/lab-test.ts";
import * as members from "./members.ts";
import { reads } from "./reads.ts";
import { transfers } from "./transfers.ts";

const duration = { leastMs: 6000, mostMs: 12_000 };

/** A test that changes the members. It begins with `voters` of its servers. */
const changes = (name: string, voters: number, servers: number, title: string, script: Script) => ({
  ...raftTest("2P", name, servers, title, (lab) =>
    members.run(new FaultPhase(lab, duration), script),
  ),
  initialVoters: [...Array(voters).keys()],
  needs: "changeMembers" as const,
  snapshots: script === members.underFaults,
});

/** A test of three servers that ends as those of part 2X do. */
const faults = (name: string, title: string, script: Script, needs?: LabTest["needs"]) => ({
  ...raftTest("2P", name, 3, title, withProgress(duration, script)),
  needs,
});

/** The tests of part 2P: what the paper and the dissertation have beyond the lab. */
export const paperTests: readonly LabTest[] = [
  changes("GrowAndShrink", 1, 5, "the cluster grows to 5 and shrinks to 1", members.growAndShrink),
  changes("ReplaceServers", 3, 6, "each server is replaced by another one", members.replaceServers),
  changes("RemoveLeaders", 5, 5, "leaders are removed from the cluster", members.removeLeaders),
  changes("Learners", 3, 5, "learners are promoted, and join a minority", members.learners),
  changes("ChangesUnderFaults", 3, 5, "membership changes during faults", members.underFaults),
  faults("Reads", "reads on new, deposed, paused and partitioned leaders", reads, "readIndex"),
  faults(
    "Transfers",
    "leadership transfers to servers in any state",
    transfers,
    "transferLeadership",
  ),
  {
    ...faults("SlowWrites", "servers crash during writes that take time or fail", crashesAtSaves),
    snapshots: true,
    writesTakeTime: true,
  },
  faults("DateJumps", "the time of day changes by up to an hour", dateJumps),
];
