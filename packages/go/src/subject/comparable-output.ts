// Makes the output of a run comparable with that of the same run with code hooks.
import { createHash } from "node:crypto";

/** Go names a function literal after the functions into which it is inlined, but not with hooks. */
export const withoutLiterals = (text: string) =>
  text.replaceAll(/(?<!\S)\S+\.(?:func|gowrap)\d\S*/g, "func");

/** None of these is anchored at the start, because the lines of a server have a prefix. */
const framePosition = /\t\S.*:\d+(?: \+0x[\da-f]+)?(?: fp=.*)?$/;
const stackRemark = /\bgoroutine \d+ .*:$|\.\.\.[\w ]* frames elided\.\.\.$/;
/** See waits.go in the runtime. */
const waitRemark = /^(?:waited: \d+ ms$|(?:lock|channel): .* by goroutine \d)/;
const raceReport = /^={18}\nWARNING: DATA RACE\n[\s\S]*?\n={18}$/gm;

/** Hashes an output without its stacks and addresses, which depend on what is inlined. */
export function printedHashOf(output: string): string {
  const hash = createHash("sha256");
  const lines = output.replace(raceReport, "").split("\n");
  for (const [i, line] of lines.entries()) {
    const isFrame = isCall(line, lines[i + 1]) || isCall(lines[i - 1], line);
    if (isFrame || line === "" || stackRemark.test(line) || waitRemark.test(line)) continue;
    hash.update(`${line.replace(/\b0x[\da-f]{6,}\b/g, "")}\n`);
    // The state of the runtime's threads follows.
    if (line.startsWith("fatal error: ")) break;
  }
  return hash.digest("hex");
}

function isCall(call = "", position = ""): boolean {
  return (call.endsWith(")") || call.includes("created by ")) && framePosition.test(position);
}
