import type { Test } from "./types.ts";

export type * from "./types.ts";

/** Declares a test. When the command loads a test file, it replaces this module with its own. */
export const test: Test = (name: string) => {
  throw new Error(
    `the test '${name}' needs the simulator: run its file with raft-stress --tests FILE, or from ` +
      'another test runner with stress({ tests: FILE }) of "raft-stress"',
  );
};
