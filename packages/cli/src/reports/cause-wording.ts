// Histories and accepted failures store the text of a cause, so it can never change. Reports show
// these phrases instead.
const rewordings: readonly (readonly [stored: string, shown: string])[] = [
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
  ["(see docs/existing-raft.md)", "(see raft-stress help existing-raft)"],
  ...["fetch", "request"].map(
    (name) =>
      [
        `${name}(): its result is not repeatable (only --clock real allows it)`,
        `${name}(): there are no sockets (raft-stress help existing-raft has stubs for HTTP)`,
      ] as const,
  ),
];

/** Node's test runner wraps each error in one of its own, whose fields repeat the message. */
const nodeWrapper =
  /^.*Error \[ERR_TEST_FAILURE\]: (?:(.*?)(?: \| )?\] \{.*?(?= in \S+:\d+(?: from \S+)?$|$))?/;

/** Go escapes dots in the last element of an import path, as in `yaml%2ev3.Marshal (a.go:1)`. */
const escapedDot = /%2e(?=\S* \(\S+\.go:\d+\))/g;

/** What a bare `t.Fatal()` prints. */
const onlyPosition = /^\S+\.go:\d+: ?$/;

export function rewordCause(cause: string): string {
  if (onlyPosition.test(cause)) return `${cause.trimEnd()} the test failed without a message`;
  const unwrapped = cause.replace(nodeWrapper, "$1").replace(escapedDot, ".");
  return rewordings.reduce((text, [stored, shown]) => text.replace(stored, shown), unwrapped);
}
