// @ts-check
// Lets the commands of one checkout take turns. It uses no library, because it also guards the
// installation of the libraries.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const folder = fileURLToPath(new URL("../.locks", import.meta.url));

/**
 * Calls `work` while no other process holds the lock of this name. The lock of a killed process is
 * removed; two processes that notice this at the same instant may both proceed.
 * @template T
 * @param {string} name
 * @param {() => T} work
 */
export async function withLock(name, work) {
  const file = join(folder, name);
  mkdirSync(folder, { recursive: true });
  for (let attempt = 1; !tryLock(file); attempt++) {
    if (isAbandoned(file)) rmSync(file, { force: true });
    else if (attempt === 10)
      process.stderr.write(`raft-stress: waiting for the command that holds ${file} ...\n`);
    await sleep(200);
  }
  const unlock = () => rmSync(file, { force: true });
  process.once("exit", unlock);
  try {
    return await work();
  } finally {
    process.off("exit", unlock);
    unlock();
  }
}

/** @param {string} file */
function tryLock(file) {
  try {
    writeFileSync(file, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (codeOf(error) === "EEXIST") return false;
    throw error;
  }
}

/** @param {string} file */
function isAbandoned(file) {
  try {
    const pid = Number(readFileSync(file, "utf8"));
    process.kill(pid, 0);
    // In a new container, this process may have the ID of the one that left the lock behind.
    return pid === process.pid;
  } catch (error) {
    return codeOf(error) === "ESRCH";
  }
}

/** @param {unknown} error */
function codeOf(error) {
  return /** @type {NodeJS.ErrnoException} */ (error).code;
}
