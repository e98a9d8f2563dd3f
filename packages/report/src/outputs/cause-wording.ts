// Removes the noise of test runners from a cause for display. Its identity keeps the noise.

/** Node's test runner wraps each error in one of its own, whose fields repeat the message. */
const nodeWrapper =
  /^.*Error \[ERR_TEST_FAILURE\]: (?:(.*?)(?: \| )?\] \{.*?(?= in \S+:\d+(?: from \S+)?$|$))?/;

/** Go escapes dots in the last element of an import path, as in `yaml%2ev3.Marshal (a.go:1)`. */
const escapedDot = /%2e(?=\S* \(\S+\.go:\d+\))/g;

/** What a bare `t.Fatal()` prints. */
const onlyPosition = /^\S+\.go:\d+: ?$/;

/** A pointer has 48 bits at most. Shorter and longer numbers are more often codes or hashes. */
const address = /\b0x[\da-f]{10,12}\b/g;

export function rewordCause(cause: string): string {
  if (onlyPosition.test(cause)) return `${cause.trimEnd()} the test failed without a message`;
  return cause.replace(nodeWrapper, "$1").replace(escapedDot, ".").replace(address, "0x…");
}
