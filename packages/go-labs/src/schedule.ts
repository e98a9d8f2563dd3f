import type { GoSchedule, ScheduleProfile } from "@raft-stress/engine/run/schedule";
import { testerSuffixes } from "@raft-stress/go-output";
import { largeBytesOf } from "@raft-stress/plans";

/**
 * The labs' tests that count messages, measure speed, or allow only two seconds for many shard
 * operations. Delays would fail correct code, so these tests only get a random start delay of up to
 * 2 ms per goroutine.
 */
const timedTests =
  /^Test(?:RPCBytes|Count|Speed|StaticShards|Progress\w+5|Rejection5|JoinLeave5B)\d?[A-D]?$/;
const briefStarts: GoSchedule = { name: "starts", rate: 1, maxMs: 2 };

/**
 * The maximum time to encode a log. If it took longer, a server would miss heartbeats at each save.
 */
const maxEncodingNs = 40e6;

export function labProfile(test: string, plan = ""): ScheduleProfile {
  return {
    defaultMix: ({ plain, locks, starts, replies, heldReplies }, hasLongDelays) =>
      hasLongDelays ? [locks, starts, replies, heldReplies] : [plain, locks, starts, replies],
    hasLateStarts: false,
    variesStartTime: false,
    // For a plan with megabytes of commands, encoding must be fast enough for a correct Raft to
    // pass.
    maxEncodedByteNs: Math.floor(maxEncodingNs / largeBytesOf(plan)),
    ...(timedTests.test(test) && { onlyDelays: briefStarts, maxEncodedByteNs: 10 }),
    candidateLines: 128,
    // Late replies are what a lab must bear, and its timeouts are far above the other delays.
    hasUnlimitedDelays: true,
    // The timeouts of labs are hundreds of milliseconds. Delays end after a minute, because the
    // tester fails a test after 120 s, which 40,000 delayed calls in a row would exceed.
    scale: { unitNs: 1_000_000, loopUnits: 1, endMs: 60_000 },
    tickNs: 1_000_000,
    frameworkPaths: testerSuffixes,
  };
}
