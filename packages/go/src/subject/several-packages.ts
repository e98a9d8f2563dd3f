// Joins the suites of several Go packages, so that their tests are in one table.

import type { Backend, Suite } from "@raft-stress/runner";
import { joinBackends } from "@raft-stress/runner";

/**
 * `suites` is keyed by the prefix of each package's test names. `select` returns prefixed tests.
 */
export function joinSuites(
  suites: ReadonlyMap<string, Suite>,
  common: Pick<Suite, "subject" | "select">,
): Suite {
  const all = [...suites.values()];
  return {
    ...common,
    opened: (all.find(({ opened }) => opened.options.clock === "virtual") ?? all[0]!).opened,
    codeBlocks: all.flatMap(({ codeBlocks }) => codeBlocks ?? []),
    sources: () => [...new Set(all.flatMap((suite) => suite.sources?.() ?? []))],
    async start(...started) {
      const backends = new Map<string, Backend>();
      for (const [prefix, suite] of suites) backends.set(prefix, await suite.start(...started));
      const parts = [...backends].map(([prefix, backend]) => ({
        prefix,
        backend,
        label: prefix.slice(0, -1),
        fullName: (test: string) => prefix + test,
      }));
      const longestFirst = parts.toSorted((a, b) => b.prefix.length - a.prefix.length);
      return joinBackends(parts, (name) => {
        const part = longestFirst.find(({ prefix }) => name.startsWith(prefix))!;
        return { ...part, test: name.slice(part.prefix.length) };
      });
    },
    async close() {
      await Promise.all(all.map((suite) => suite.close()));
    },
  };
}
