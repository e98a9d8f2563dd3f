// Finds the files that a log names. The log may be from another checkout or machine.
import { existsSync, readdirSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { LogHeader } from "../results/log-file.ts";
import { checkoutOf, isBelow } from "../terminal/checkout.ts";

export interface LogPaths {
  /** These return a path relative to the current directory. */
  file(path: string): string;
  goPackage(path: string): string;
  /** The directory in which to run an external command. */
  readonly workingDirectory: string;
}

/**
 * A log that is stored in the current checkout tests that checkout, even if the one that wrote it
 * still exists. With `isKept`, every log does, and never falls back to the checkout that wrote it.
 */
export function logPaths(header: LogHeader, log: string | undefined, isKept = false): LogPaths {
  const { directory, directoryInCheckout } = header;
  const cwd = process.cwd();
  const checkout = checkoutOf(cwd);
  const root = checkout ?? cwd;
  const prefersLocal = isKept || (log !== undefined && isBelow(log, root));
  const depth = directoryInCheckout === "." ? 0 : directoryInCheckout?.split("/").length;
  const loggedRoot = resolve(directory, "../".repeat(depth ?? 0));
  const hasMoved = !isBelow(directory, root) || (depth !== undefined && checkout !== undefined);

  const find = (path: string, isValid: (candidate: string) => boolean) => {
    const original = resolve(directory, path);
    const isMapped = depth !== undefined && isBelow(original, loggedRoot);
    const mapped = isMapped ? [join(root, relative(loggedRoot, original))] : [];
    if (isKept && isMapped && checkout !== undefined) return mapped[0]!;
    // Without a checkout, the leading directories are removed one by one.
    const parts = original.split(/[\\/]/);
    const suffixes = parts.map((_, start) => join(root, ...parts.slice(start)));
    const local = [...mapped, resolve(path), ...suffixes];
    const candidates = prefersLocal && hasMoved ? [...local, original] : [original, ...local];
    return candidates.find(isValid) ?? original;
  };
  const shown = (path: string) => relative(cwd, path) || ".";
  // Any directory exists, so a command moves only if that is certain or cannot be avoided.
  const mayMove = checkout !== undefined && depth !== undefined;
  const stays = existsSync(directory) && !mayMove && (!isKept || isBelow(cwd, directory));
  return {
    file: (path) => shown(find(path, existsSync)),
    goPackage: (path) => shown(find(path, hasGoFiles)),
    workingDirectory: stays ? directory : find(".", existsSync),
  };
}

function hasGoFiles(directory: string): boolean {
  const isDirectory = existsSync(directory) && statSync(directory).isDirectory();
  return isDirectory && readdirSync(directory).some((name) => name.endsWith(".go"));
}
