// Loaded into the command on Windows, where only a console can send signals, and `kill` ends a
// process at once. The command takes the name of a signal from a file instead, see `start`.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

const file = process.env.TEST_SIGNAL_FILE;
// The processes that the command starts must not take its signals.
delete process.env.TEST_SIGNAL_FILE;

if (isMainThread && file !== undefined) {
  const { kill } = process;
  const deliver = (signal) => process.emit(signal, signal) || kill(process.pid, "SIGKILL");
  setInterval(() => {
    if (!existsSync(file)) return;
    const signal = readFileSync(file, "utf8");
    rmSync(file);
    deliver(signal);
  }, 20).unref();
  process.kill = (pid, signal) => {
    if (pid !== process.pid || !signal) return kill(pid, signal);
    // As with a real signal, only the handlers that exist now count.
    if (process.listenerCount(signal) === 0) deliver(signal);
    setImmediate(deliver, signal);
    return true;
  };
}
