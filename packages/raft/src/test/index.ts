import type { TestApi } from "./types.ts";

export type * from "./types.ts";

function refuse(name: string): never {
  throw new Error(
    `the test '${name}' needs the simulator: run its file with raft-stress --tests FILE, or from ` +
      'another test runner with stress({ tests: FILE }) of "raft-stress"',
  );
}

/** Declares a test. When the command loads a test file, it replaces this module with its own. */
export const test: TestApi = Object.assign(refuse, { skip: refuse });
