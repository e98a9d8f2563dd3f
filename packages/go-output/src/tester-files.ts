/** The packages that come with the labs. The tester of 2026 has packages of its own. */
const packages = [
  ...["labrpc", "labgob", "porcupine", "linearizability", "raftapi", "shardcfg", "models"],
  ...["models1", "kvtest1", "tester1", "tester1/demux", "tester1/sockrpc", "cmu440/rpc"],
  // The overlay adds this one; see go-labs/src/plans/sources.ts.
  "raftStressPlan",
];
/**
 * Tester files that live in the same directories as the user's files. In any directory not listed
 * here, server.go is the user's service.
 */
const files = [
  ...["config", "persister", "test"],
  ...["raft1/server", "raft1/proxy", "rsm/server", "rsm/proxy"],
];

/** The path suffixes of a lab's tests and tester files, or of their directories. */
export const testerSuffixes: readonly string[] = [
  "_test.go",
  ...packages.map((directory) => `/${directory}/`),
  ...files.map((file) => `/${file}.go`),
];

/** Reports whether the source at a path in a lab is a test or part of the course's tester. */
export function isTesterFile(path: string): boolean {
  const file = `/${path.replaceAll("\\", "/")}`;
  const directory = file.replace(/[^/]*$/, "");
  return testerSuffixes.some((end) => file.endsWith(end) || directory.endsWith(end));
}
