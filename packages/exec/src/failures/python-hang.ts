import { idAt, positionText, type RunFailure, withFormer } from "@raft-stress/results";
import type { Project } from "@raft-stress/runner/results";
import { sections } from "../runner-report.ts";
import { siteOf } from "./failures.ts";

/**
 * Adds the Python stack location to the failure of a run that timed out, if the stacks were
 * printed.
 */
export function withPythonStack(failure: RunFailure, output: string, project: Project): RunFailure {
  const stacks = sections(output, /^(?:Current t|T)hread 0x.*\(most recent call first\):$/gm).map(
    ({ body }) =>
      [...body.matchAll(/^ {2}File "(.+)", line (\d+) in (.+)$/gm)]
        .map(([, file, line, name]) => ({ file: file!, line: Number(line), name: name! }))
        .filter(({ file }) => file.endsWith(".py") && project.find(file) !== undefined),
  );
  const isTest = ({ name }: { readonly name: string }) => name.startsWith("test");
  // The main thread is printed last.
  const stack = stacks.find((each) => each.some(isTest)) ?? stacks.findLast((each) => each[0]);
  if (stack === undefined) return failure;
  // Use an outer frame, because the inner frames of a polling loop differ from run to run.
  const outer = stack.findLast(isTest) ?? stack.at(-1)!;
  const position = {
    name: outer.name,
    location: `${project.relativePath(outer.file)}:${outer.line}`,
  };
  const cause = `${failure.cause} in ${positionText(position)}`;
  const sites = [...new Set([...stack.slice(0, 2), outer])].map(
    (frame, i) => siteOf(i === 0 ? "waits" : "from", frame, project)!,
  );
  const reason = `${cause}; the log has all threads`;
  const located: RunFailure = { ...failure, id: idAt("timeout", position), cause, reason, sites };
  return withFormer(located, "pythonHang", failure);
}
