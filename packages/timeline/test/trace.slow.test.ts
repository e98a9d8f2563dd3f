import { describe, expect, it } from "vitest";
import { RecentEvents } from "../../harness/src/sim/recent-events.ts";
import { eventKinds } from "../../harness/src/sim/sim-event.ts";
import { Trace } from "../src/trace.ts";

const start = { events: 0, nowMs: 0 };

const packet = (call: number) =>
  ({ kind: "request", call, peer: 1, method: "RequestVote", fields: {} }) as const;

describe("Trace", () => {
  it("writes `time topic Sx #event message`, and lines of the test without a server", () => {
    const moment = { events: 3, nowMs: 7.9 };
    const trace = new Trace("debug", moment);
    trace.line("VOTE", 2, "for S1");
    Object.assign(moment, { events: 12, nowMs: 1_234_567.2 });
    trace.test("all are connected");
    expect(trace.text("debug")).toBe(
      "000007 VOTE S2 #3 for S1\n1234567 TEST #12 all are connected\n",
    );
  });

  it("joins the lines of a message", () => {
    const trace = new Trace("trace", start);
    trace.line("INFO", 0, "a\nb\r\nc");
    expect(trace.text("trace")).toBe("000000 INFO S0 #0 a | b | c\n");
  });

  it("records nothing at level none, and packets only at level trace", () => {
    const none = new Trace("none", start);
    none.line("INFO", 0, "x");
    none.test("x");
    expect(none.entries).toEqual([]);
    expect([none.debugOn, none.traceOn]).toEqual([false, false]);
    const levels = (["debug", "trace"] as const).map((level) => new Trace(level, start));
    expect(levels.map((trace) => [trace.debugOn, trace.traceOn])).toEqual([
      [true, false],
      [true, true],
    ]);
  });

  it("contains only the last packets at level debug", () => {
    const trace = new Trace("trace", start);
    for (let call = 1; call <= 1000; call++) {
      trace.line("SEND", 0, `call ${call}`, packet(call));
      trace.line("INFO", 0, `line ${call}`);
    }
    expect(trace.text("trace").match(/call/g)).toHaveLength(1000);
    const text = trace.text("debug");
    expect(text.match(/line/g)).toHaveLength(1000);
    expect(text.match(/call \d+/g)).toEqual(
      Array.from({ length: 200 }, (_, position) => `call ${801 + position}`),
    );
    expect(trace.text("none")).toBe("");
  });

  it("drops the oldest lines of a very long log, and says so", () => {
    const trace = new Trace("debug", start);
    const written = 1_000_000;
    for (let i = 0; i < written; i++) trace.test(`${i}`);
    const lines = trace.text("debug").trimEnd().split("\n");
    const dropped = Number(/the first (\d+) lines/.exec(lines[0]!)?.[1]);
    expect(lines.at(-1)).toBe(`000000 TEST #0 ${written - 1}`);
    expect(lines[1]).toBe(`000000 TEST #0 ${dropped}`);
    expect(lines.length - 1).toBe(written - dropped);
    expect(lines.length).toBeLessThan(850_000);
  });
});

describe("RecentEvents", () => {
  it("lists time, owner, kind and call of each event, oldest first", () => {
    const recent = new RecentEvents();
    const ofServer2 = 3 << 8;
    recent.add(1, 12_345, eventKinds.serverTimer | ofServer2, 0, 0);
    recent.add(2, 600_000_000, eventKinds.testerWake, 0, 0);
    recent.add(3, 12_345, eventKinds.request | ofServer2, 1 | (0 << 8) | (2 << 20), -1);
    expect(recent.lines(["", "AppendEntries"])).toEqual([
      "000012 event 1 at S2: serverTimer (00000000)",
      "600000 event 2 at the test: testerWake (00000000)",
      "000012 event 3 at S2: request AppendEntries S0 -> S2 (ffffffff)",
    ]);
  });

  it("keeps only the last events, with their numbers", () => {
    const recent = new RecentEvents();
    for (let number = 1; number <= 40_000; number++)
      recent.add(number, number * 1000, eventKinds.apply | (1 << 8), 0, 0);
    const lines = recent.lines([]);
    expect(lines.at(-1)).toMatch(/^040000 event 40000 /);
    expect(lines.length).toBeGreaterThan(1000);
    expect(lines.length).toBeLessThan(40_000);
    recent.clear();
    expect(recent.lines([])).toEqual([]);
  });
});
