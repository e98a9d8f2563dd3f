// Finds the files that a log names. The log may be from another checkout or machine.

import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { codeOf } from "@raft-stress/options";
import type { LogPaths } from "@raft-stress/runner";
import type { LogHeader } from "@raft-stress/runner/results";
import { checkoutOf } from "@raft-stress/system/checkout";
import { commitCopy, testedPath } from "@raft-stress/system/commit-copy";
import { isBelow, withParents } from "@raft-stress/system/paths";
import { unknownRoot } from "./log-header.ts";

/**
 * A log that is stored in a copy of the project tests that copy, even if the original still
 * exists. With `isKept`, every log tests the current checkout.
 */
export function logPaths(header: LogHeader, log: string | undefined, isKept = false): LogPaths {
  const { directory, directoryInCheckout } = header;
  const cwd = commitCopy()?.userDirectory ?? process.cwd();
  const depth = directoryInCheckout === "." ? 0 : directoryInCheckout?.split("/").length;
  const loggedRoot = resolve(directory, "../".repeat(depth ?? 0));
  const [current, storedIn] = [checkoutOf(cwd), log && checkoutOf(dirname(log))];
  const checkout = storedIn && (!current || isBelow(storedIn, current)) ? storedIn : current;
  const aroundLog = log === undefined ? [] : withParents(dirname(log));
  // Without Git, the project's root may be any directory above the log.
  const roots = checkout ? [checkout] : [...(isKept ? [cwd] : []), ...aroundLog, cwd];
  const prefersLocal = isKept || (log !== undefined && checkout === storedIn);

  const find = (path: string, isValid: (candidate: string) => boolean) => {
    const original = resolve(directory, path);
    const isExact = depth !== undefined && checkout !== undefined;
    const mapped = isBelow(original, loggedRoot)
      ? roots.map((root) => join(root, relative(loggedRoot, original)))
      : [];
    if (prefersLocal && isExact && mapped.length > 0) return mapped[0]!;
    // As a last resort, the leading directories are removed one by one.
    const parts = original.split(/[\\/]/);
    const suffixes = parts.map((_, start) => join(checkout ?? cwd, ...parts.slice(start)));
    const local = [...(isExact || !checkout ? mapped : []), resolve(cwd, path), ...suffixes];
    const isInPlace = checkout
      ? isBelow(directory, checkout)
      : isBelow(isKept ? cwd : (log ?? cwd), loggedRoot);
    const hasMoved = prefersLocal && (isExact || !isInPlace);
    const candidates = hasMoved ? [...local, original] : [original, ...local];
    const missing = isBelow(original, unknownRoot) ? resolve(cwd, path) : original;
    return candidates.find((each) => isValid(testedPath(each))) ?? missing;
  };
  const shown = (path: string) => relative(".", testedPath(path)) || ".";
  // No file identifies a command's directory, so it changes only if that is certain or necessary.
  const mayMove = checkout !== undefined && depth !== undefined;
  const stays = existsSync(directory) && !mayMove && (!isKept || isBelow(cwd, directory));
  return {
    find(path, mayBeCopy = (_, candidate) => existsSync(candidate)) {
      const original = resolve(directory, path);
      return shown(find(path, (candidate) => mayBeCopy(original, candidate)));
    },
    workingDirectory: testedPath(stays ? directory : mayMove ? find(".", existsSync) : cwd),
  };
}

/** Returns the root of the checkout whose code a replay tests, even if that code is deleted. */
export function testedCheckout(header: LogHeader, log: string): string | undefined {
  const path = logPaths(header, log).find(codeOf(header.options).path ?? ".");
  return checkoutOf(path) ?? checkoutOf(".") ?? checkoutOf(dirname(log));
}
