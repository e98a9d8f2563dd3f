// Puts a user's files where raft-stress wants to write, and shows whether they have changed.
import {
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { newDirectory } from "../../../system/test/support/project.ts";

/** Describes a file, a directory with its entries, or a link with its target. */
export function stateOf(path: string): unknown {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return "missing";
  if (found.isSymbolicLink()) return { link: stateOf(readlinkSync(path)) };
  if (found.isFile()) return readFileSync(path, "utf8");
  return Object.fromEntries(readdirSync(path).map((name) => [name, stateOf(join(path, name))]));
}

export const obstacles = ["file", "link", "dangling link", "link to a directory"] as const;

/** Creates something of the user's at a path, and returns its state. */
export function plant(obstacle: (typeof obstacles)[number], path: string): unknown {
  const directory = newDirectory();
  const file = join(directory, "notes");
  writeFileSync(file, "mine");
  const targets = { link: file, "dangling link": `${file}-2`, "link to a directory": directory };
  if (obstacle === "file") writeFileSync(path, "mine");
  else symlinkSync(targets[obstacle], path);
  return stateOf(path);
}
