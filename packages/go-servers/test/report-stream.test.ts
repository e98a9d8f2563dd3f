import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { EndMarkReader } from "../../engine/src/native/end-mark.ts";
import { ReportStream } from "../../engine/src/native/reports.ts";
import { serversReader } from "../src/reader.ts";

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
  return stream.hashWith(0);
}

it("the trace hash depends on calls, and not on addresses in the stack of a server", () => {
  const run = (address: string, key: string) =>
    hashOf(["cluster", "log", 2, `main.serve({${address}, 0x2})`], ["cluster", "read", 1, 0, key]);
  expect(run("0x7ffd12345678", "a")).toBe(run("0x7ffe87654321", "a"));
  expect(run("0x7ffd12345678", "a")).not.toBe(run("0x7ffd12345678", "b"));
});

describe("a stream with seeded random reports", () => {
  const seeds = Array.from({ length: 100 }, (_, seed) => seed);
  const end = Buffer.from("\xf5raft-stress\x00\x02\x00\x00", "latin1");

  /** Returns a function that draws whole numbers below its argument. */
  function drawing(seed: number): (below: number) => number {
    let count = 0;
    return (below) =>
      createHash("md5").update(`${seed} ${count++}`).digest().readUInt32LE() % below;
  }

  function randomReports(draw: (below: number) => number) {
    const reports = Array.from({ length: 1 + draw(12) }, () =>
      // The byte 0xf5 begins the end mark.
      draw(2) ? "é!".repeat(draw(9)) : Int32Array.from({ length: draw(9) }, () => -1 - draw(16)),
    );
    const parts = reports.map((report) => {
      const isText = typeof report === "string";
      const content = isText ? Buffer.from(report) : Buffer.from(report.buffer);
      const head = Int32Array.of(isText ? 1 : 2, content.length, -draw(1e9), 0);
      return Buffer.concat([Buffer.from(head.buffer), content, Buffer.alloc(-content.length & 3)]);
    });
    const ends = parts.map((_, i) => Buffer.concat(parts.slice(0, i + 1)).length);
    return { reports, bytes: Buffer.concat(parts), ends };
  }

  /** Reads the bytes and the launcher's end mark, in chunks of `nextSize()` bytes. */
  function read(bytes: Buffer, nextSize: () => number) {
    const [taken, statuses]: [unknown[], number[]] = [[], []];
    const stream = new ReportStream(
      (report) => taken.push(report),
      () => {},
      {},
    );
    const marks = new EndMarkReader();
    for (let rest = Buffer.concat([bytes, end]); rest.length > 0; ) {
      const size = nextSize();
      const { reports, status } = marks.read(rest.subarray(0, size));
      stream.push(reports);
      if (status !== undefined) statuses.push(status);
      rest = rest.subarray(size);
    }
    stream.checkComplete();
    return { taken, statuses, damage: stream.corruption, hash: stream.hashWith(0) };
  }

  it("gives the same reports and hash however it is split", () => {
    for (const draw of seeds.map(drawing)) {
      const { reports, bytes } = randomReports(draw);
      const { hash } = read(bytes, () => Infinity);
      const expected = { taken: reports, statuses: [512], damage: undefined, hash };
      expect(read(bytes, () => 1 + draw(40))).toEqual(expected);
    }
  });

  it("gives only its complete reports if it is cut off", () => {
    for (const draw of seeds.map(drawing)) {
      const { reports, bytes, ends } = randomReports(draw);
      const length = draw(bytes.length);
      const { taken, statuses, damage } = read(bytes.subarray(0, length), () => 1 + draw(20));
      expect(taken).toEqual(reports.filter((_, i) => ends[i]! <= length));
      expect(statuses).toEqual([512]);
      expect(damage === undefined).toBe([0, ...ends].includes(length));
    }
  });

  it("is reported as damaged if it starts again in the middle of a header", () => {
    for (const draw of seeds.map(drawing)) {
      const { reports, bytes, ends } = randomReports(draw);
      const whole = draw(ends.length);
      const length = (ends[whole - 1] ?? 0) + 1 + draw(3);
      const again = Buffer.concat([bytes.subarray(0, length), bytes]);
      const { taken, statuses, damage } = read(again, () => 1 + draw(40));
      expect(taken).toEqual(reports.slice(0, whole));
      expect(statuses).toEqual([512]);
      expect(damage).toMatch(/^a report has the kind \d+ and the length /);
    }
  });

  it("never throws, whichever byte is wrong", () => {
    for (const draw of seeds.map(drawing)) {
      const { bytes } = randomReports(draw);
      for (let i = 0; i < 8; i++) bytes[draw(bytes.length)] = draw(256);
      expect(read(bytes, () => 1 + draw(40)).statuses).toEqual([512]);
    }
  });
});
