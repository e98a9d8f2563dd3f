import { expect, it } from "vitest";
import { ReportStream } from "../src/engine/native/reports.ts";
import { serversReader } from "../src/servers/reader.ts";

function hashOf(...reports: readonly unknown[][]): string {
  const ignore = () => {};
  const stream = new ReportStream(ignore, ignore, serversReader({} as never, {}));
  for (const report of reports) {
    const text = JSON.stringify(report);
    const bytes = Buffer.alloc(16 + 4 * Math.ceil(text.length / 4));
    bytes.writeInt32LE(1, 0);
    bytes.writeInt32LE(text.length, 4);
    bytes.write(text, 16);
    stream.push(bytes);
  }
  return stream.hashWith(new Uint8Array());
}

it("the trace hash depends on calls, and not on addresses in the stack of a server", () => {
  const run = (address: string, key: string) =>
    hashOf(["cluster", "log", 2, `main.serve({${address}, 0x2})`], ["cluster", "read", 1, 0, key]);
  expect(run("0x7ffd12345678", "a")).toBe(run("0x7ffe87654321", "a"));
  expect(run("0x7ffd12345678", "a")).not.toBe(run("0x7ffd12345678", "b"));
});
