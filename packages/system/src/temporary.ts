// A command that is killed cannot remove its temporary directories. So each names its owner, and a
// later command removes those whose owner is gone.
import fs from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { attempt } from "./attempt.ts";
import { isRunning } from "./processes.ts";
import { removeTree } from "./remove.ts";

export { removeTree };

interface Owner {
  readonly pid: number;
  /** Where the pid is valid. Containers and machines may share a temporary directory. */
  readonly namespace: string;
}

const ownerName = ".raft-stress-owner";
const hourMs = 3_600_000;
/** An owner whose process we cannot see counts as gone if it has not touched its file this long. */
const maxSilenceMs = 72 * hourMs;

const sweptParents = new Set<string>();

/** Returns an absolute path, because runs start in other directories. */
export function createTemporaryDirectory(): string {
  const parent = resolve(tmpdir());
  if (!sweptParents.has(parent)) removeOrphans(parent);
  sweptParents.add(parent);

  const directory = fs.mkdtempSync(join(parent, "raft-stress-"));
  const file = join(directory, ownerName);
  const owner: Owner = { pid: process.pid, namespace: ownNamespace() };
  try {
    fs.writeFileSync(file, JSON.stringify(owner));
  } catch (error) {
    removeTree(directory);
    throw error;
  }
  const heartbeat = setInterval(() => {
    fs.utimes(file, new Date(), new Date(), (error) => {
      if (error?.code === "ENOENT") clearInterval(heartbeat);
    });
  }, hourMs).unref();
  return directory;
}

/** The owner's file goes last, so that a later command can finish an interrupted removal. */
export function removeTemporaryDirectory(directory: string): void {
  if (!fs.existsSync(directory)) return;
  for (const name of fs.readdirSync(directory))
    if (name !== ownerName) removeTree(join(directory, name));
  removeTree(directory);
}

export function removeOrphans(parent: string): void {
  const names = attempt(() => fs.readdirSync(parent)) ?? [];
  for (const name of names.filter((each) => /^raft-stress-\w{6}$/.test(each))) {
    const directory = join(parent, name);
    // Another command may be creating or removing the same directory.
    attempt(() => {
      if (isOrphan(directory)) removeTemporaryDirectory(directory);
    });
  }
}

function isOrphan(directory: string): boolean {
  const file = join(directory, ownerName);
  if (!fs.existsSync(file)) return false;
  const stats = fs.lstatSync(directory);
  const isOurs = stats.isDirectory() && stats.uid === (process.getuid?.() ?? stats.uid);
  if (!isOurs) return false;
  const { pid, namespace } = JSON.parse(fs.readFileSync(file, "utf8")) as Owner;
  // In a container, each command may get the same pid.
  const isVisible = namespace === ownNamespace() && pid !== process.pid;
  if (isVisible) return !isRunning(pid);
  return Date.now() - fs.statSync(file).mtimeMs > maxSilenceMs;
}

function ownNamespace(): string {
  return `${hostname()} ${attempt(() => fs.readlinkSync("/proc/self/ns/pid")) ?? ""}`;
}
