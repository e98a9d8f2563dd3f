// Attributes a forbidden call to the installed package that made it.
import { bundledPositions } from "@raft-stress/results";
import { CannotSimulate } from "../sim/errors.ts";

/** Returns the current stack, however deep it is. */
export function wholeStack(): string {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Infinity;
  const { stack } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return String(stack);
}

/** Returns undefined if the innermost caller is the user's own code. `problem` has no subject. */
export function errorOfPackage(stack: string, problem: string): CannotSimulate | undefined {
  const positions = bundledPositions(stack);
  const packages = positions.map(packageAt);
  const [caller] = packages;
  if (caller === undefined) return undefined;
  const userFrame = packages.indexOf(undefined);
  const used = userFrame < 0 ? packages.at(-1) : packages[userFrame - 1];
  const subject = used === caller ? caller : `${caller}, which ${used} uses,`;
  const place = userFrame < 0 ? "" : ` at ${positions[userFrame]}`;
  return new CannotSimulate(
    `the package ${subject} ${problem}. Avoid that use of ${used}${place}, or map it to a ` +
      "stub with compilerOptions.paths in tsconfig.json",
  );
}

function packageAt(position: string): string | undefined {
  return /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(position.replaceAll("\\", "/"))?.[1];
}
