/** The packages that come with the labs. The tester of 2026 has packages of its own. */
const folders = [
  ...["labrpc", "labgob", "porcupine", "linearizability", "raftapi", "shardcfg", "models"],
  ...["models1", "kvtest1", "tester1", "tester1/demux", "tester1/sockrpc", "cmu440/rpc"],
  // The overlay adds this one; see lab/plans/sources.ts.
  "raftStressPlan",
];
/** The tester's files beside the user's. In all other folders, server.go is the user's service. */
const files = [
  ...["config", "persister", "test"],
  ...["raft1/server", "raft1/proxy", "rsm/server", "rsm/proxy"],
];

/** How the paths of a lab's tests and tester end, or those of their folders. */
export const testerEndings: readonly string[] = [
  "_test.go",
  ...folders.map((folder) => `/${folder}/`),
  ...files.map((file) => `/${file}.go`),
];

/** Reports whether the source at a path in a lab is a test or part of the course's tester. */
export function isTesterFile(path: string): boolean {
  const file = `/${path.replaceAll("\\", "/")}`;
  const folder = file.replace(/[^/]*$/, "");
  return testerEndings.some((end) => file.endsWith(end) || folder.endsWith(end));
}
