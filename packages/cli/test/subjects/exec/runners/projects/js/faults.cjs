const assert = require("node:assert/strict");
const { existsSync, writeFileSync } = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");

const fault = process.env.FAULT;
if (fault === "load") throw new Error("no configuration");

function isFirstAttempt() {
  const marker = join(tmpdir(), "attempted");
  const isFirst = !existsSync(marker);
  writeFileSync(marker, "");
  return isFirst;
}

exports.replicate = () => {
  if (fault === "slow") throw new Error("no leader yet");
  if (fault === "crash") process.kill(process.pid, "SIGKILL");
  assert.ok(fault !== "lost" && !(fault === "flaky" && isFirstAttempt()), "entry lost");
};
