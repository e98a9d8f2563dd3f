// Programs that start the tests, unless they believe that their result is up to date.
import { groupBy } from "@raft-stress/system/groups";
import type { Runner } from "./runner.ts";
import { eachMatch } from "./sessions.ts";

export const make: Runner = {
  command: /^g?make\b/,
  isTaskRunner: true,
  // Without .PHONY, `make test` takes a directory of that name for its result.
  readSummary: (output, { isAlone }) =>
    isAlone && /^g?make: (?:\S+ is up to date|Nothing to be done for \S+)\.\s*$/.test(output)
      ? [{}]
      : [],
};

export const turborepo: Runner = {
  withoutCache: () => ({ TURBO_FORCE: "true" }),
  cacheAdvice: "Give turbo --force",
  // It mixes the lines of its tasks, and begins each with `PACKAGE:TASK: `.
  unwrap(output) {
    if (!/^ Tasks: +\d+ successful, /m.test(output)) return output;
    const tasks = groupBy(output.split("\n"), (line) => /^\S+:\S+: ?/.exec(line)?.[0].trim() ?? "");
    const texts = [...tasks].map(([task, lines]) =>
      lines.map((it) => it.slice(task ? task.length + 1 : 0)),
    );
    return texts.flat().join("\n");
  },
  readSummary: (output) => eachMatch(output, "cached", /^ *Cached: +[1-9]\d* cached, /gm),
};

export const nx: Runner = {
  withoutCache: () => ({ NX_SKIP_NX_CACHE: "true" }),
  cacheAdvice: "Give nx --skip-nx-cache",
  readSummary: (output) => eachMatch(output, "cached", /^ *Nx read the output from the cache /gm),
};
