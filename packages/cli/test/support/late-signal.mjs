// Loaded into the command: gives it SIGTERM just after SIGTERM has ended one of its runs. The
// timers of one thread keep their order under any load; those of two processes would not.
import { subscribe } from "node:diagnostics_channel";
import { isMainThread, receiveMessageOnPort } from "node:worker_threads";

const delayMs = 100;
let endedAtMs;

// Runs of Go are started by other threads.
const ends = new BroadcastChannel("ends");
ends.onmessage = ({ data }) => {
  endedAtMs ??= data;
};
ends.unref();

// On a busy machine, the run's result can overtake that message, and the command's own timer would
// then start first. This timer is always due before it, and fetches the message itself.
if (isMainThread) {
  const timer = setInterval(() => {
    endedAtMs ??= receiveMessageOnPort(ends)?.message;
    if (endedAtMs === undefined || Date.now() - endedAtMs < delayMs) return;
    clearInterval(timer);
    process.emit("SIGTERM");
  }, 20).unref();
}

function onEnd(signal) {
  if (signal !== "SIGTERM") return;
  if (isMainThread) endedAtMs ??= Date.now();
  else ends.postMessage(Date.now());
}

subscribe("child_process", ({ process: run }) => {
  run.on("exit", (_status, signal) => onEnd(signal));
  // The launcher of Go runs lives on, and sends their wait status; 15 is SIGTERM. This listener
  // comes first, or a busy machine could delay it until the command has counted the run.
  run.on("spawn", () =>
    run.stdio[3]?.prependListener("data", (bytes) => {
      if (bytes.toString("latin1").endsWith("raft-stress\x0f\0\0\0")) onEnd("SIGTERM");
    }),
  );
});
