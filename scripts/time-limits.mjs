// @ts-check
// The time limits of all tests. They only catch hangs, so they allow for a machine that is twenty
// times slower than usual and has yet to compile Go's standard library.

/** For a command that a test starts, or a condition that it waits for. */
export const waitLimitMs = Number(process.env.TEST_LIMIT_SECONDS || 1800) * 1000;

/** For a test or hook. It is longer, so that the error names the command or condition. */
export const testLimitMs = waitLimitMs * 1.5;
