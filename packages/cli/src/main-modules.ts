// The entry of the command's bundle. The processes that run tests share one bundle, because each
// needs most of its code. Importing one of these modules starts its process's work.

import type { MainModules } from "./start.ts";

export const mainModules: MainModules = {
  command: () => import("./entry.ts"),
  session: () => import("./bisect/child.ts"),
  checkout: () => import("./commands/checkout-child.ts"),
};
