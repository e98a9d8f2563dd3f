// Loaded into the command: after it has started a run or sent it SIGUSR2, it stands still until the
// run has created the file `ready`. No time limit can end a run before that, under any load.
import { ChildProcess } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";

const never = new Int32Array(new SharedArrayBuffer(4));

function standStill() {
  // Limited, because the command cannot handle the signal of a test that gives up meanwhile.
  for (let tries = 0; tries < waitLimitMs / 10 && !existsSync("ready"); tries++)
    Atomics.wait(never, 0, 0, 10);
  rmSync("ready");
}

// At the next tick, the command has set its timer.
const { spawn } = ChildProcess.prototype;
ChildProcess.prototype.spawn = function (options) {
  if (options.envPairs.includes("RAFT_STRESS=1")) process.nextTick(standStill);
  return spawn.call(this, options);
};

const { kill } = process;
process.kill = (pid, signal) => {
  // After an immediate, Node handles timers before the ends of processes.
  if (signal === "SIGUSR2") setImmediate(standStill);
  return kill(pid, signal);
};
