// Sentences of raft-stress that were part of causes in earlier releases, and what they say now.
const rewordings: readonly (readonly [former: string, current: string])[] = [
  ["the same seed gave another run", "the same seed produced a different run"],
  ["a server exits without a word", "a server exits without printing anything"],
  ["wait for ever", "are blocked forever"],
  ["of processor time", "of CPU time"],
  ["without a switch of goroutines", "without a goroutine switch"],
  ["waits for ever", "is blocked forever"],
  ["a command got another index than expected", "a command got an unexpected index"],
  ["is applied at another index than", "is applied at a different index than"],
  ["an operation had another result than expected", "an operation had an unexpected result"],
  ["a client got another value than", "a client read a different value than"],
  ["an operation was carried out that was not committed", "an uncommitted operation was applied"],
  ["servers have carried out an operation", "servers have applied an operation"],
  ["an operation that was not carried out", "an operation that was not applied"],
  ["the version does not fit the number of puts", "the version does not match the number of puts"],
  ["leaders do not stay in a healed majority", "leadership is unstable in a healed majority"],
  ["(see docs/existing-raft.md)", "(see raft-stress help typescript-raft)"],
  [
    "a server has only those that it has created)",
    "a server has its own, and the project's code and configuration, such as config/*)",
  ],
  ...["fetch", "request"].map(
    (name) =>
      [
        `${name}(): its result is not repeatable (only --clock real allows it)`,
        `${name}(): there are no sockets (raft-stress help typescript-raft has stubs for HTTP)`,
      ] as const,
  ),
  ...["connect", "Connection", "Server", "Socket", "EventSource", "lookup"].map(
    (ending) =>
      [
        `${ending}(): its result is not repeatable (only --clock real allows it)`,
        `${ending}(): only fetch and node:http are simulated; replace other transports, such as ` +
          "sockets and gRPC, with adapter.call() or adapter.send() " +
          "(raft-stress help typescript-raft)",
      ] as const,
  ),
  ...["spawn", "spawnSync", "exec", "execSync", "execFile", "execFileSync", "fork"]
    .concat("Worker", "DatabaseSync", "chdir")
    .map(
      (name) =>
        [
          `${name}(): its result is not repeatable (only --clock real allows it)`,
          `${name}(): it is not simulated, and could change real files; do that work in the ` +
            "server's own code, with node:fs or env.persister",
        ] as const,
    ),
];

export function inCurrentWords(text: string): string {
  return rewordings.reduce((result, [former, current]) => result.replace(former, current), text);
}

/** A user's pattern may have only a part of a former phrase, which cannot be reworded. */
export function inFormerWords(text: string): string {
  return rewordings.reduce((result, [former, current]) => result.replace(current, former), text);
}
