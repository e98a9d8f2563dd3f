import { existsSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";

/** Returns a directory and its parents, the innermost first. */
export function withParents(directory: string): readonly string[] {
  const [own, parent] = [resolve(directory), dirname(resolve(directory))];
  return own === parent ? [own] : [own, ...withParents(parent)];
}

/** Returns the root of the Git checkout that contains a directory. */
export function checkoutOf(directory: string): string | undefined {
  return withParents(directory).find((each) => existsSync(join(each, ".git")));
}

/** Returns the path of a directory within its Git checkout, with forward slashes. */
export function pathInCheckout(directory: string): string | undefined {
  const root = checkoutOf(directory);
  return root && (relative(root, directory).replaceAll(sep, "/") || ".");
}

export function isBelow(path: string, directory: string): boolean {
  const way = relative(directory, path);
  return way.split(sep)[0] !== ".." && !isAbsolute(way);
}
