import type { Subject } from "@raft-stress/runner";
import { patternFor } from "@raft-stress/runner/jobs";
import { hashesOf, openBuiltIn } from "./built-in-suite.ts";
import { bundle, implementationFiles } from "./implementation.ts";
import { suggest } from "./suggestion.ts";

/** The built-in tests and the user's, on a Raft in TypeScript or JavaScript. */
export const typeScriptSubject: Subject = {
  open: openBuiltIn,
  list: async (...listed) => (await import("./list.ts")).list(...listed),
  patternOf: async (test) => patternFor(test, (await import("./catalogue.ts")).catalogue),
  locate: ({ options: { raft, kv, tests } }, { find }) => ({
    settings: { raft: raft && find(raft), kv: kv && find(kv), tests: tests?.map((it) => find(it)) },
  }),
  suggest,
  watchedFiles: async (request) =>
    (await import("./loading/watched-files.ts")).watchedFiles(request),
  // This recorder has no `inputs`, so nothing is cached: a whole recording would lack the writes to
  // temporary objects that a later question names.
  async recorder({ test, iteration, seed }, opened, signal) {
    const { runDebugged } = await import("./workers/debugged-run.ts");
    const bundles = await bundle(implementationFiles(opened), { ...opened, isQuestion: true });
    const setup = { ...bundles, settings: opened.settings };
    return {
      record: async (scope) => ({
        ...(await runDebugged({ setup, job: { test, iteration, seed }, scope, signal })),
        origin: hashesOf(setup),
      }),
    };
  },
  debug: async (debugging) => (await import("./debug-run.ts")).debugRun(debugging),
};
