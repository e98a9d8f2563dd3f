import { labFaults } from "@raft-stress/plans";
import type { RequiredEvents } from "@raft-stress/results";
import { FaultPhase, type FaultScript } from "../beyond/fault-phase.ts";
import { withProgress } from "../beyond/liveness.ts";
import { injectRounds } from "../beyond/rounds.ts";
import { type LabTest, raftTest } from "../lab/lab-test.ts";
import { checkConcurrentReads } from "./concurrent-reads.ts";
import { dateJumps } from "./date-jumps.ts";
import * as members from "./members.ts";
import { reads } from "./reads.ts";
import { singleServer } from "./single-server.ts";
import { transfers } from "./transfers.ts";

type PaperTest = LabTest & { readonly requires: RequiredEvents };

const duration = { minMs: 6000, maxMs: 12_000 };

/** Creates a membership change test, in which `voters` of the servers are the initial voters. */
const membershipTest = (
  name: string,
  voters: number,
  servers: number,
  title: string,
  script: FaultScript,
): PaperTest => ({
  ...raftTest("2P", name, servers, title, (lab) =>
    members.run(new FaultPhase(lab, duration), script),
  ),
  initialVoters: [...Array(voters).keys()],
  needs: "changeMembers",
  requires: script === members.learners ? ["memberChanges", "learners"] : ["memberChanges"],
  snapshots: script === members.underFaults,
});

/** Creates a three-server test that ends with checks of progress. */
const faultTest = (
  name: string,
  title: string,
  script: FaultScript,
  requires: RequiredEvents,
): PaperTest => ({ ...raftTest("2P", name, 3, title, withProgress(duration, script)), requires });

/**
 * The tests of part 2P, which cover features of the paper and the dissertation that the lab omits.
 */
export const paperTests: readonly PaperTest[] = [
  membershipTest(
    "GrowAndShrink",
    1,
    5,
    "the cluster grows to 5 and shrinks to 1",
    members.growAndShrink,
  ),
  membershipTest(
    "ReplaceServers",
    3,
    6,
    "each server is replaced by another one",
    members.replaceServers,
  ),
  membershipTest(
    "RemoveLeaders",
    5,
    5,
    "leaders are removed from the cluster",
    members.removeLeaders,
  ),
  membershipTest("Learners", 3, 5, "learners are promoted, and join a minority", members.learners),
  membershipTest(
    "ChangesUnderFaults",
    3,
    5,
    "membership changes during faults",
    members.underFaults,
  ),
  {
    ...raftTest(
      "2P",
      "Reads",
      3,
      "reads on new, deposed, paused and partitioned leaders",
      withProgress(duration, reads, checkConcurrentReads),
    ),
    needs: "readIndex",
    requires: ["reads", "leaderChanges"],
  },
  {
    ...faultTest("Transfers", "leadership transfers to servers in any state", transfers, [
      "transfers",
    ]),
    needs: "transferLeadership",
  },
  {
    ...faultTest(
      "SlowWrites",
      "servers crash during writes that take time or fail",
      (phase) => {
        phase.startClient(phase.random.logUniform(10, 150));
        return injectRounds(phase, [labFaults.crashAtSave]);
      },
      ["slowWrites", "restarts"],
    ),
    snapshots: true,
    writesTakeTime: true,
  },
  faultTest("DateJumps", "the time of day changes by up to an hour", dateJumps, ["dateJumps"]),
  {
    ...raftTest("2P", "SingleServer", 1, "a single server commits and restarts", singleServer),
    requires: ["restarts"],
  },
];
