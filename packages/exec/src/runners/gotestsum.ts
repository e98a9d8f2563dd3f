import { isSpecific, type RunFailure } from "@raft-stress/results";
import type { Project } from "@raft-stress/runner/results";
import { joinFailures, narrowFailures } from "../failures/failures.ts";
import { isLogCall } from "../failures/go-output.ts";
import { amendTests, type JunitReport } from "../junit/cases.ts";
import { goTest } from "./go-test.ts";
import type { Runner } from "./runner.ts";
import { before, eachMatch, sessions } from "./sessions.ts";

const rounds = sessions({
  summary: /^DONE (?:\d+ runs, )?\d+ tests?\b.* in [\d.]+s$/,
  count: (text) => {
    const [failed, skipped] = [before(text, "failure", "error"), before(text, "skipped")];
    const passed = before(text, "test") - before(text, "failure") - skipped;
    return { passed, skipped, [before(text, "runs") > 1 ? "retried" : "failed"]: failed };
  },
});

export const gotestsum: Runner = {
  command: /^gotestsum\b/,
  repeats: goTest,
  cacheAdvice: goTest.cacheAdvice!,
  // With --rerun-fails, each round has a summary, and the last one includes the others.
  readSummary(output, source) {
    const all = rounds(output, source);
    if (all.length === 0) return [];
    const cached = eachMatch(output, "cached", /^(?:✓ |ok |PASS ).*\(cached\)/gm);
    return [...(all.at(-1)!.retried ? all.slice(-1) : all), ...cached];
  },
  readTests: goTest.readTests!,
  junitOutput: /^DONE \d+ (?:tests?|runs)\b/m,
  amendJunit: (report, output, project) =>
    withSubtestFailures(
      /^DONE \d+ runs, /m.test(output) ? { ...report, repeatsTests: true } : report,
      project,
    ),
};

const isSubtest = (name: string, parent: string) => name.startsWith(`${parent}/`);

/**
 * Go marks the parent of a failed subtest as failed too, but prints the message only once. So a
 * test without a failure of its own inherits those of its subtests, or its parent's panic.
 */
function withSubtestFailures(report: JunitReport, project: Project): JunitReport {
  const isOwn = ({ id }: RunFailure) =>
    Boolean(id?.check || (id?.location && !isLogCall(id.location, project)));
  const failed = report.cases.filter(({ name, failure }) => failure && goName.test(name));
  const failuresOf = (isRelated: (name: string) => boolean) =>
    failed.flatMap((each) => (isRelated(each.name) ? each.failure! : []));
  return amendTests(report, ({ name, failure }) => {
    if (failure === undefined || !goName.test(name) || isOwn(failure)) return false;
    const below = failuresOf((other) => isSubtest(other, name));
    const above = isSpecific(failure.id ?? {}) ? [] : failuresOf((other) => isSubtest(name, other));
    const found = [below.filter(isOwn), below, above.filter(isOwn)].find(({ length }) => length);
    return found !== undefined && { failure: joinFailures(narrowFailures(failure, found)) };
  });
}

const goName = /> (?:Test|Fuzz)/;
