/**
 * What happened in a run. The counts show whether a test reaches the situations that it is meant to
 * test. Results list them in this order.
 */
export const coverageCounters = {
  leaderChanges: "a leader was elected after the first one of the run",
  splitVotes: "a term had two candidates or more and no leader",
  votesDeniedByLog: "a vote was refused because the voter's log was more up-to-date",
  votesDeniedByVote: "a vote was refused because the voter had voted for another candidate",
  commitsUnderFaults:
    "an entry was committed while a server was down or disconnected, or the network unreliable",
  commitsOfOlderTerms: "an entry of an older term was committed with one of the leader's term",
  tailsOverwritten: "a server deleted or overwrote entries of its log",
  replicatedTailsOverwritten: "an entry that had been in two logs or more was overwritten in one",
  staleRequests: "a request of an older term arrived",
  staleReplies: "a reply to a request of an older term arrived",
  restarts: "a server restarted",
  restartsWithUncommittedTail: "a server restarted with uncommitted entries",
  snapshotsInstalled: "a server applied a snapshot",
  snapshotsInstalledOnLaggards: "a snapshot replaced a log that ended before it",
  oldSnapshotsArrived: "an InstallSnapshot arrived whose entries the server had already committed",
  oldRequests: "a request arrived late, or a second time",
  crashesBeforeSave: "a server crashed immediately before a save",
  crashesAfterSave: "a server crashed immediately after a save",
  cutLinks: "links between servers were cut one by one, some in one direction only",
  pausedServers: "a server was paused",
  slowApplies: "a service was slow",
  skewedClocks: "a server's clock ran at another rate",
  equalHalves: "the cluster was partitioned into two equal halves",
  uncomparedIndices:
    "in a run, logs held entries that did not come from start(), such as no-ops, and inspect() " +
    "had no serviceIndex()",
  unreadableMessages: "a server sent a message that could not be read",
  ambiguousReplies: "a vote or an acknowledgement could not be attributed to one request",
  repliesAsRequests: "in a run, a server sent its replies with request() instead of send()",
  ignoredSnapshots: "in a run with snapshots, the Raft could not be asked to take any",
  opaqueStorage: "in a run with snapshots, the Raft kept them in files or in a format of its own",
  simulatedFiles: "in a run, a server wrote to a simulated file",
  skippedCrashes: "in a run, no server crashed, because the Raft had persisted nothing",
} as const;

export type CoverageCounter = keyof typeof coverageCounters;

export const coverageKeys: readonly CoverageCounter[] = Object.keys(
  coverageCounters,
) as CoverageCounter[];
