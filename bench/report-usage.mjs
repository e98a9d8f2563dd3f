// Preloaded into measured processes and their child processes. Each one writes its resource usage
// to a file when it ends.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { isMainThread } from "node:worker_threads";

const directory = process.env.RAFT_STRESS_USAGE_DIRECTORY;
if (isMainThread && directory !== undefined) {
  const bootSeconds = totalSeconds();
  const write = () => {
    const peakMb = process.resourceUsage().maxRSS / 1024;
    writeFileSync(
      join(directory, `${process.pid}.json`),
      JSON.stringify({ cpuSeconds: totalSeconds(), bootSeconds, peakMb, ...window }),
    );
  };
  // The process of a user's Raft is killed, so it cannot wait for its end.
  const window = measureWindow(process.env.RAFT_STRESS_USAGE_WINDOW, write);
  process.on("exit", write);
}

/**
 * Measures the processor usage in a period, such as `5-10`: from 5 to 10 seconds from now. The
 * result is available afterwards.
 */
function measureWindow(text, onEnd) {
  const result = {};
  if (text === undefined) return result;
  const [from, to] = text.split("-").map(Number);
  let begun;
  setTimeout(() => (begun = { cpu: totalSeconds(), ms: performance.now() }), from * 1000).unref();
  setTimeout(() => {
    result.windowShare = (totalSeconds() - begun.cpu) / ((performance.now() - begun.ms) / 1000);
    onEnd();
  }, to * 1000).unref();
  return result;
}

function totalSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
