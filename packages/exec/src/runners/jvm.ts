import { causeOf, runFailure } from "@raft-stress/results";
import type { JunitReport } from "../junit/cases.ts";
import type { Runner } from "./runner.ts";
import { after, eachMatch, sessions } from "./sessions.ts";

const surefire = sessions({
  summary:
    /^(?:\[\w+\] )?Tests run: \d+, Failures: \d+, Errors: \d+, Skipped: \d+(?:, Flakes: \d+)?$/,
  count: (text) => {
    const [failed, skipped] = [after(text, "Failures", "Errors"), after(text, "Skipped")];
    const passed = after(text, "run") - failed - skipped;
    return { passed, failed, skipped, retried: after(text, "Flakes") };
  },
});

export const maven: Runner = {
  command: /^mvnw? /,
  isTaskRunner: true,
  readSummary(output, source) {
    const failed = eachMatch(output, "failed", /^\[INFO\] BUILD FAILURE$/gm);
    // Surefire prints no summary if it has no test. But a later plugin may be the test.
    const isLast = /surefire/.test(output.match(/^\[INFO\] --- .*/gm)?.at(-1) ?? "");
    return [...surefire(output, source), ...failed, ...(isLast ? [{}] : [])];
  },
  junitOutput: /^\[\w+\] Tests run: \d+, Failures: /m,
  amendJunit(report, output) {
    const exit = /VM terminated without properly saying goodbye[\s\S]*?Process Exit Code: (\d+)/;
    const hasStopped = report.hasStopped || /^\[INFO\] .+ SKIPPED$/m.test(output);
    return withJvmExit({ ...report, hasStopped }, output, exit);
  },
};

export const gradle: Runner = {
  cacheAdvice: "Give Gradle's test task --rerun",
  // It counts its tests only if one has failed.
  readSummary: (output) => [
    ...eachMatch(output, "failed", /^\d+ tests? completed, \d+ failed|^BUILD FAILED in /gm),
    ...eachMatch(output, "cached", /^> Task \S*:test (?:UP-TO-DATE|FROM-CACHE)$/gm),
  ],
  junitOutput: /^\d+ actionable tasks?: /m,
  amendJunit: (report, output) =>
    withJvmExit(report, output, /Test Executor \d+' finished with non-zero exit value (\d+)/),
};

function withJvmExit(report: JunitReport, output: string, exit: RegExp): JunitReport {
  const status = exit.exec(output)?.[1];
  if (status === undefined) return report;
  const test = /Crashed tests:\n(?:\[ERROR\] )?(\S+)/.exec(output)?.[1];
  const cause = `a JVM exited with status ${status} while it ran ${test ?? "tests"}`;
  const id = { check: `jvm-exit/${status}`, component: test };
  return { ...report, crash: runFailure({ ...causeOf(cause), kind: "other", id, cause }) };
}
