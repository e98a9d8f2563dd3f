import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { withParents, withSlashes } from "./paths.ts";

/** Returns the root of the Git checkout that contains a directory. */
export function checkoutOf(directory: string): string | undefined {
  return withParents(directory).find((each) => existsSync(join(each, ".git")));
}

/** Returns the path of a directory within its Git checkout, with forward slashes. */
export function pathInCheckout(directory: string): string | undefined {
  const root = checkoutOf(directory);
  return root && (withSlashes(relative(root, directory)) || ".");
}
