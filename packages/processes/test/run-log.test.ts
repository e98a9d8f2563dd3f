import { appendFileSync, mkdtempSync, readFileSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseLabLine } from "../src/lab-line.ts";
import { RunLog } from "../src/run-log.ts";

describe("a run's log", () => {
  const newLog = (limit: number) =>
    new RunLog(join(mkdtempSync(join(tmpdir(), "raft-stress-log-")), "output"), limit);

  it("has the output of the run, and notes of raft-stress on separate lines", () => {
    const log = newLog(10_000);
    appendFileSync(log.path, "no end of line");
    log.note("hello");
    appendFileSync(log.path, "more\n");
    log.note("again");
    expect(log.whole()).toBe("no end of line\nraft-stress: hello\nmore\nraft-stress: again\n");
    expect(log.tail(6)).toBe("again\n");
  });

  it("stays below its limit: the middle is replaced by the number of missing bytes", () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 9000 }), { maxLength: 12 }), (sizes) => {
        const log = newLog(4096);
        let all = "";
        for (const [index, size] of sizes.entries()) {
          const text = `${String(index).padStart(4, "0")}${"x".repeat(size)}`;
          all += text;
          appendFileSync(log.path, text);
          log.keepBelowLimit();
        }
        const kept = readFileSync(log.path, "utf8");
        expect(statSync(log.path).size).toBeLessThanOrEqual(4096);
        const [head, tail] = kept.split(
          /\nraft-stress: \d+ bytes are left out here \(--log-limit\)\n/,
        );
        if (tail === undefined) expect(kept).toBe(all);
        else {
          const cut = Number(/raft-stress: (\d+) bytes/.exec(kept)?.[1]);
          expect(all.startsWith(head!)).toBe(true);
          expect(all.endsWith(tail)).toBe(true);
          expect(head!.length + cut + tail.length).toBe(all.length);
        }
        log.close();
      }),
    );
  });
});

describe("the line that the lab's tester prints for a passing run", () => {
  it.each([
    [
      "  ... Passed --   3.1  3   54   13422    0\n",
      { seconds: 3.1, servers: 3, rpcs: 54, bytes: 13422, commands: 0 },
    ],
    [
      "x\n  ... Passed --  12.0  5 1634 1259990  102\nPASS\n",
      { seconds: 12, servers: 5, rpcs: 1634, bytes: 1259990, commands: 102 },
    ],
    [
      "  ... Passed --   3.6  3   106        0\n",
      { seconds: 3.6, servers: 3, rpcs: 106, commands: 0 },
    ],
    [
      "  ... Passed --  time  0.2s #peers 1 #RPCs     3 #Ops    7\n",
      { seconds: 0.2, servers: 1, rpcs: 3, commands: 7 },
    ],
    [
      "a ... Passed --   1.0  3 1 2 3\nb ... Passed --   2.0  3 4 5 6\n",
      { seconds: 2, servers: 3, rpcs: 4, bytes: 5, commands: 6 },
    ],
    ["  ... Passed --   2.5\n", { seconds: 2.5 }],
    ["PASS\n", undefined],
    ["  ... Passed -- well\n", undefined],
  ])("%j", (text, line) => {
    expect(parseLabLine(text)).toEqual(line);
  });
});
