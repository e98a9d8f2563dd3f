import { resolve } from "node:path";
import { furtherPackages } from "@raft-stress/go/suggestion";
import type { FinishedCommand, Suggestion } from "@raft-stress/runner";
import { isDirectory } from "@raft-stress/system/files";
import { planTestsIn } from "../plans/tests.ts";

/** A suggestion drops these options, which may exclude its tests or fit only those that ran. */
const forOtherTests = { testArgs: undefined, timeout: undefined };

/** Suggests part X after one or more whole parts of a lab's own tests. */
function suggestPartX({ options, request, tests }: FinishedCommand): Suggestion | undefined {
  const isWhole = request.patterns.every((pattern) => /^[23][A-D]$/i.test(pattern));
  if (!isWhole || tests.some(({ isBeyond }) => isBeyond)) return undefined;
  if (!isDirectory(resolve(request.directory, options.go!))) return undefined;
  const directory = resolve(request.directory, options.go!);
  const part = planTestsIn(directory)[0]?.slice(-2);
  if (part === undefined) return undefined;
  const why = "faults that the lab's tests never inject";
  return { why, patterns: [part], changes: forOtherTests };
}

/**
 * Long stalls cause elections, which fail a correct lab in the tests that never retry a command. So
 * they are no default, and are suggested only for the tests that expect leaders to change.
 */
export function suggestForLab(session: FinishedCommand): Suggestion | undefined {
  const { options, tests } = session;
  const { schedules, maxStall } = options;
  const partX = suggestPartX(session);
  const patterns = ["Churn", "Figure8", "Unreliable"].filter((word) =>
    tests.some(({ name, isBeyond }) => !isBeyond && name.includes(word)),
  );
  if ((schedules ?? maxStall) || patterns.length === 0) return partX;
  const changes = { ...forOtherTests, schedules: "stalls", maxStall: "500ms" };
  const words = [...furtherPackages(session.request), ...patterns];
  return { why: "long stalls, as on a busy machine", patterns: words, changes, also: partX };
}
