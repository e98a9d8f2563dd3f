/** The packages that come with the labs. The tester of 2026 has packages of its own. */
const folders = new RegExp(
  `/(?:${[
    "labrpc|labgob|porcupine|linearizability|raftapi|shardcfg",
    "(?:kvtest|models|tester)\\d*",
    "tester\\d+/(?:demux|sockrpc)",
  ].join("|")})/[^/]+$`,
);
/** The tester's files beside the user's. In all other folders, server.go is the user's service. */
const files = /\/(?:config|persister|test|(?:raft1|rsm)\/(?:server|proxy))\.go$/;

/** Reports whether the source at a path in a lab is a test or part of the course's tester. */
export function isTesterFile(path: string): boolean {
  const slashed = `/${path.replaceAll("\\", "/")}`;
  return path.endsWith("_test.go") || folders.test(slashed) || files.test(slashed);
}
