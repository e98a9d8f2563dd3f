import { describe, expect, it } from "vitest";
import { notesText } from "../src/code-notes.ts";
import { codeView } from "../src/code-view.ts";
import { getterUses } from "../src/getters.ts";
import { firstClient } from "../src/names.ts";
import { type PinnedLine, stepAtLine, withPinnedLines } from "../src/pinned-lines.ts";
import { sourceRows } from "../src/source-rows.ts";
import type { TimelineEntry } from "../src/timeline.ts";

/** Writes the entries of a run by hand. All functions are in raft.ts. */
class Run {
  readonly entries: TimelineEntry[] = [];
  readonly stacks: string[][] = [];
  query: { topics: string[] } | undefined;
  hasObjects = false;
  readonly #pinned: PinnedLine[] = [];
  #origin = { event: 1, atMs: 10, server: 0 };

  at(event: number, server = 0) {
    this.#origin = { event, atMs: 10 * event, server };
    return this;
  }

  step(call: number, line: number, step: string, more = {}) {
    const content = { kind: "code", call, line, lastLine: line, step, ...more } as never;
    this.entries.push({ ...this.#origin, topic: "CODE", content });
    return this;
  }

  enter(call: number, name: string, line: number, caller?: number) {
    const source = { name, file: "raft.ts", line, lastLine: line + 9 };
    return this.step(call, line, "enter", { function: source, caller, args: [] });
  }

  run(call: number, ...lines: number[]) {
    for (const line of lines) this.step(call, line, "statement");
    return this;
  }

  compare(call: number, line: number, a: number, b: number, reads?: string[][]) {
    const test = { source: "a < b", operator: "<", operands: [a, b], isTrue: a < b, reads };
    return this.run(call, line).step(call, line, "condition", test);
  }

  leave(call: number, ...results: unknown[]) {
    return this.step(call, 0, "leave", { results });
  }

  set(line: number, field: string, value: number | null, old?: number) {
    const content = { kind: "write", target: `this.${field}`, operation: "set", value } as const;
    const changes = old === undefined ? undefined : [{ path: ["Raft", field], value, old }];
    const stack = this.stacks.push([`raft.ts:${line}`]) - 1;
    this.entries.push({ ...this.#origin, topic: "SETS", content, changes, stack });
    return this;
  }

  pin(line: number) {
    this.#pinned.push({ event: this.#origin.event, place: `raft.ts:${line}` });
    return this;
  }

  /** Replaces parts of the latest entry. */
  amend(parts: Partial<TimelineEntry>) {
    Object.assign(this.entries.at(-1)!, parts);
    return this;
  }

  packet(kind: "request" | "arrival", line?: number) {
    const detail = { kind, call: 7, peer: 1 - this.#origin.server, method: "Vote", fields: {} };
    const stack = line && this.stacks.push([`raft.ts:${line}`]) - 1;
    const peer = { server: detail.peer };
    const content = { ...detail, kind: "message", stage: kind, peer, value: {} } as const;
    this.entries.push({ ...this.#origin, topic: "SEND", content, detail, stack });
    return this;
  }

  answer(value: Record<string, string>, server: number) {
    const content = { kind: "message", stage: "answer", method: "Do", call: 7, value } as const;
    this.entries.push({
      ...this.#origin,
      topic: "ANSW",
      content: { ...content, peer: { server } },
    });
    return this;
  }

  get timeline() {
    const { entries, stacks, hasObjects } = this;
    const windows = [
      [0, 99],
      [300, 399],
    ] as const;
    const scope = { windows, code: windows, query: this.query };
    return { entries, stacks, hasGroups: false, hasObjects, scope };
  }

  view(events: number[], room = 50) {
    return codeView(withPinnedLines(this.timeline, this.#pinned), events, {
      room,
      isBrief: room < Infinity,
    });
  }

  /** Returns the rows of each call as text. */
  rows(events: number[], room?: number) {
    return this.view(events, room).calls.map(({ rows }) =>
      rows.map((row) => {
        const text = "remark" in row ? row.remark : `${row.line} ${notesText(row.notes, "")}`;
        return `${">".repeat(row.depth)}${text}`.trim();
      }),
    );
  }
}

describe("the code as it ran", () => {
  it("shows the handler inside nested one-line wrappers", () => {
    const run = new Run().enter(1, "receive", 5).run(1, 5).enter(2, "executor", 5, 1).run(2, 5);
    run.enter(3, "requestVote", 20, 2).run(3, 21, 22).leave(3).leave(2).leave(1);
    expect(run.view([1]).calls.map(({ text }) => text)).toEqual(["requestVote()"]);
  });

  it("never folds the getter that has produced the answer to a client", () => {
    const answerTo = (peer: number) => {
      const run = new Run().enter(1, "get", 1).run(1, 2).enter(2, "size", 20, 1).run(2, 21);
      run.leave(2, 3).run(1, 3).enter(3, "read", 30, 1).run(3, 31).leave(3, "");
      run.leave(1, { value: "" }).answer({ value: "" }, peer);
      return run.rows([1], 1)[0]!.map((row) => row.split(" ")[0]);
    };
    expect(answerTo(firstClient)).toEqual(["2", "3", ">31"]);
    expect(answerTo(1)).toEqual(["2", "3"]);
  });

  it.each(["equal(a, b)", "ok"])("never folds the comparison behind a check of %s", (source) => {
    const run = new Run().enter(1, "test", 1).run(1, 2).enter(2, "equal", 20, 1).run(2, 21);
    run.enter(3, "isNear", 30, 2).compare(3, 31, 2, 1).leave(3, false);
    run.step(2, 21, "condition", { source: "isNear(a)", operands: [], isTrue: false });
    run.run(2, 24).leave(2, false);
    if (source === "ok") run.step(1, 2, "assign", { values: [{ source, value: false }] }).run(1, 3);
    run.step(1, source === "ok" ? 3 : 2, "condition", { source, operands: [], isTrue: false });
    run.run(1, 4).set(4, "", null).amend({ topic: "FAIL", content: "differs", isAnchor: true });
    expect(run.rows([1], 1)[0]).toContain(">>31 no: 2 < 1; returns false");
    expect(run.view([1], 1).keyLines.map(({ line }) => line)).toEqual([4, 31]);
  });

  it("tells the page which lines are folded, and which did not run", () => {
    const run = new Run().enter(1, "handle", 1).run(1, 2).enter(2, "lastTerm", 20, 1).run(2, 21);
    run.leave(2, 1).run(1, 4, 9).leave(1);
    const rows = sourceRows(run.timeline, 1, 50);
    expect(rows.filter(({ fold }) => fold)).toMatchObject([
      { line: 21, fold: "lastTerm", foldedAt: "raft.ts:2", notes: [{ text: "returns 1" }] },
    ]);
    expect(rows.find(({ skipped }) => skipped)!.skipped).toEqual([3, 5, 6, 7, 8, 10]);
    expect(rows.find(({ isMain }) => isMain)).toMatchObject({ line: 9 });
  });

  it("calls no line skipped if a part of its call is not recorded", () => {
    const run = new Run().enter(1, "handle", 1).run(1, 2).at(300).run(1, 9).leave(1);
    expect(sourceRows(run.timeline, 300, 50).flatMap(({ skipped = [] }) => skipped)).toEqual([]);
  });

  it("leads from getters to their caller, but not from a decision or a write", () => {
    const run = new Run().enter(1, "handle", 1).run(1, 2).enter(2, "lastTerm", 20, 1).run(2, 21);
    run.enter(3, "lastIndex", 30, 2).run(3, 31).leave(3, 5).leave(2, 1).run(1, 3);
    run.enter(4, "isBehind", 40, 1).compare(4, 41, 1, 2).leave(4, true).run(1, 4);
    run.enter(5, "nextTerm", 50, 1).run(5, 51).set(51, "term", 2, 1).leave(5, 2);
    run.enter(6, "encode", 60, 1).run(6, 61).step(6, 61, "assign", { values: [] }).leave(6, "");
    const windows = [[0, 9]] as const;
    const { entries, stacks } = run;
    const timeline = { entries, stacks, hasGroups: false, scope: { windows, code: windows } };
    expect(getterUses(timeline, 1, 1)).toEqual({
      "raft.ts:21": "raft.ts:2",
      "raft.ts:31": "raft.ts:2",
    });
  });

  it("opens every pinned line even without room, and folds the long calls around them", () => {
    const run = new Run().enter(1, "first", 1).run(1, 2).leave(1);
    run.at(2).enter(2, "start", 10).run(2, 11, 12, 13, 14, 15, 16);
    run.enter(3, "load", 30, 2).run(3, 31);
    run.enter(4, "check", 40, 3).compare(4, 41, 1, 2).pin(41).leave(4).run(3, 32);
    run.enter(5, "recover", 50, 3).compare(5, 51, 2, 1).pin(51).leave(5).leave(3).leave(2);
    const lines = run.rows([1, 2, 2], 5)[1]!.map((row) => row.replace(/ (?!statements).*/, ""));
    expect(lines).toEqual(["4 statements", "15", "16", ">31", ">>41", ">32", ">>51"]);
    expect(run.rows([2])[0]![0]).toBe("11");
  });

  it("ignores a pinned line that did not run, and keeps the calls beside one that did", () => {
    const run = new Run().enter(1, "reply", 10).run(1, 11).set(11, "match", 2, 0).leave(1);
    run.enter(2, "commit", 20).run(2, 21, 22, 23, 24).leave(2);
    const unpinned = run.view([1]);
    expect(run.pin(25).view([1])).toEqual(unpinned);
    expect(run.pin(22).view([1]).calls).toEqual(unpinned.calls);
  });

  it("does not fold a pinned line within a literal", () => {
    const run = new Run().enter(1, "build", 10).run(1, 11, 12, 13, 14, 15, 16, 17, 18).pin(14);
    run.step(1, 19, "statement", { lastLine: 23 }).pin(21);
    run.step(1, 19, "assign", { values: [{ source: "args", value: { term: 1 } }] });
    expect(run.rows([1], 0)[0]).toEqual(expect.arrayContaining(["14", "21"]));
    expect(run.view([1]).keyLines.map(({ line }) => line)).toEqual([14, 21]);
  });

  it("opens the call of a pinned line, although it decides nothing", () => {
    const run = new Run().enter(1, "serve", 10).run(1, 11, 12).pin(12);
    run.enter(2, "get", 20, 1).run(2, 21, 22).leave(2, "old").leave(1);
    expect(run.rows([1])[0]).toContain(">21");
  });

  it("opens a call that only chooses a case", () => {
    const rowsIf = (more: object) => {
      const run = new Run().enter(1, "apply", 10).run(1, 11, 12).enter(2, "execute", 20, 1);
      run.run(2, 21).step(2, 27, "statement", more).run(2, 28).leave(2, null).leave(1);
      return run.rows([1])[0];
    };
    expect(rowsIf({ isCase: true })).toContain(">27");
    expect(rowsIf({})).not.toContain(">27");
  });

  it("shows a pinned condition with each of its results in the event", () => {
    const run = new Run().enter(1, "drain", 10);
    for (const [round, job] of [1, 5, 6, 7].entries()) {
      run.step(1, 11, "round", { lastLine: 13, values: [] }).run(1, 12);
      run.enter(2 + round, "check", 20, 1).compare(2 + round, 21, job, 2);
      run.leave(2 + round);
    }
    const conditions = run
      .pin(21)
      .rows([1], 0)[0]!
      .filter((row) => row.startsWith(">21"));
    expect(conditions).toEqual([">21 yes: 1 < 2", ">21 no: 7 < 2"]);
  });

  it("opens the calls of a pinned function before the distant lines of its caller", () => {
    const linesIfPinned = (line: number) => {
      const run = new Run().enter(1, "main", 10).run(1, 11, 12, 13, 14, 15, 16);
      run.enter(2, "restore", 20, 1).run(2, 21, 22).pin(line);
      run.enter(3, "load", 30, 2).run(3, 31, 32, 33).leave(3).leave(2).leave(1);
      return run.rows([1], 12)[0]!.map((row) => row.replace(/ (?!statements).*/, ""));
    };
    expect(linesIfPinned(20)).toEqual([
      "4 statements",
      ...["15", "16", ">21", ">22", ">>31", ">>32", ">>33"],
    ]);
    expect(linesIfPinned(21)).toEqual(["11", "12", "13", "14", "15", "16", ">21", ">22"]);
  });

  it.each([
    ["returns", ["old"], 0],
    ["writes", [], 50],
  ])("opens the handler that %s a server's reply within wrappers", (_, results, room) => {
    const run = new Run().enter(1, "serve", 10).run(1, 11).enter(2, "timed", 20, 1).run(2, 21);
    run.enter(3, "get", 30, 2).run(3, 31, 32);
    run.leave(3, ...results).run(2, 22);
    run.leave(2, ...results).run(1, 12);
    const read = { kind: "clientCall", name: "read", args: ["k1"] } as const;
    const content = { ...read, outcome: "done", result: "old" } as const;
    run.entries.push({ event: 2, atMs: 11, server: 0, topic: "RETN", content });
    run.hasObjects = true;
    expect(run.rows([2], room)[0]).toContain(">>31");
  });

  it("reads about ten times as many entries of a recording that is ten times as long", () => {
    const readsFor = (rounds: number) => {
      const run = new Run().enter(1, "pump", 10);
      for (let call = 2; call < rounds + 2; call++) {
        run.step(1, 11, "round", { lastLine: 13, values: [] }).run(1, 12);
        run.enter(call, "send", 20, 1).compare(call, 21, 0, 1, [["Raft", "limit"]]);
        run.set(21, "sent", call, call - 1).leave(call);
      }
      let reads = 0;
      const get = (all: TimelineEntry[], key: string) => {
        reads++;
        return Reflect.get(all, key);
      };
      const entries = new Proxy(run.entries, { get });
      const scope = { windows: [[0, 9]], code: [[0, 9]] } as const;
      const isWanted = ({ topic }: TimelineEntry) => topic === "SETS";
      codeView({ entries, stacks: run.stacks, hasGroups: false, scope }, [1], {
        room: 40,
        isWanted,
      });
      return reads;
    };
    expect(readsFor(1500)).toBeLessThan(11 * readsFor(150));
  });

  it("pins the last execution of a line that has its newest result", () => {
    const run = new Run().enter(1, "check", 1);
    for (const value of [9, 0, 1, 8]) run.compare(1, 2, value, 5);
    const { entries, stacks } = run;
    const line = { event: 1, place: "raft.ts:2" };
    const position = stepAtLine({ entries, stacks, hasGroups: false }, line)!;
    expect(entries[position]!.content).toMatchObject({ operands: [1, 5] });
  });

  it("leaves out the writes of a call in events whose steps are not recorded", () => {
    const run = new Run().enter(1, "apply", 10).run(1, 11).set(11, "applied", 1, 0);
    run.at(200).set(11, "applied", 2, 1);
    expect(run.rows([1])).toEqual([["11 this.applied = 1 (was 0)"]]);
  });

  it("shows a call that waits as one, with what other code changed meanwhile", () => {
    const run = new Run().enter(1, "send", 10).run(1, 11).set(11, "sent", 1, 0).run(1, 12);
    run.at(2).enter(2, "campaign", 30).run(2, 31).set(31, "term", 2, 1).leave(2);
    run.at(3, 1).enter(3, "other", 30).run(3, 31).set(31, "term", 9, 1).leave(3);
    run.at(4).compare(1, 13, 1, 2).leave(1);
    expect(run.rows([4])).toEqual([
      [
        "11 this.sent = 1 (was 0)",
        "12",
        "continues in #4, 30 ms later; meanwhile term 1 → 2 (#2)",
        "13 yes: 1 < 2",
      ],
    ]);
  });

  it("does not call a field deleted that has become null during a wait", () => {
    const run = new Run().enter(1, "send", 10).run(1, 11);
    run.at(2).enter(2, "stepDown", 30).run(2, 31).set(31, "vote", null, 1).leave(2);
    run.at(3).compare(1, 13, 1, 2).leave(1);
    expect(run.rows([3]).join()).toContain("meanwhile vote 1 → null (#2)");
  });

  it("says that a field has its old value again after a wait", () => {
    const run = new Run().enter(1, "send", 10).run(1, 11);
    run.at(2).enter(2, "count", 30).run(2, 31).set(31, "votes", 2, 1).leave(2);
    run.at(3).enter(3, "campaign", 40).run(3, 41).set(41, "votes", 1, 2).leave(3);
    run.at(4).compare(1, 13, 1, 2).leave(1);
    expect(run.rows([4])[0]).toContain(
      "continues in #4, 30 ms later; meanwhile votes back to 1 (#3)",
    );
  });

  it("does not show a call that was not awaited within its caller", () => {
    const run = new Run().enter(1, "campaign", 10).run(1, 11).enter(2, "ask", 20, 1).run(2, 21);
    run.run(1, 12).leave(1).at(2).compare(2, 22, 3, 2).leave(2);
    expect(run.view([2]).calls.map(({ text }) => text)).toEqual(["ask()"]);
    expect(run.rows([1], Infinity)).toEqual([["11 ask()", ">21", "12"]]);
  });

  it("names the write that changed a field, and not a later one that repeated it", () => {
    const run = new Run().set(31, "term", 2, 1).at(2).set(41, "term", 2);
    run
      .at(3)
      .enter(1, "vote", 10)
      .compare(1, 11, 2, 2, [["Raft", "term"]]);
    expect(run.view([3]).calls[0]!.lastSet).toEqual(["term in #1 at raft.ts:31"]);
  });

  it("names no write from before a gap in the recording", () => {
    const run = new Run().set(31, "term", 2, 1);
    run
      .at(300)
      .enter(1, "vote", 10)
      .compare(1, 11, 2, 2, [["Raft", "term"]]);
    expect(run.view([300]).calls[0]!.lastSet).toEqual([]);
  });

  it("names the element whose key the call has, if the read names only its list", () => {
    const run = new Run();
    for (const peer of [1, 2]) {
      const changes = [{ path: ["Raft", "next", `[${peer}]`], value: 5, old: 4 }];
      run.at(peer).set(31, `next[${peer}]`, 5).amend({ changes });
    }
    run.at(9).enter(1, "send", 10);
    run.step(1, 11, "assign", { values: [{ source: "peer", value: 1 }] });
    run.compare(1, 12, 2, 2, [["Raft", "next"]]);
    expect(run.view([9]).calls[0]!.lastSet).toEqual(["next[1] in #1 at raft.ts:31"]);
  });

  it.each([
    [undefined, []],
    [{ topics: ["SETS"] }, ["term in #1 at raft.ts:31"]],
    [{ topics: ["SETS"], anyField: ["term"] }, ["term in #1 at raft.ts:31"]],
    [{ topics: ["SETS"], anyField: ["proposals"] }, []],
  ])("names no write that it has not seen, with the query %j", (query, wanted) => {
    const run = new Run().set(31, "term", 2, 1);
    run.query = query;
    const changes = [{ path: ["Raft"], value: { term: 2, proposals: null } }];
    const content = { kind: "change", cause: "skipped" } as const;
    run.at(300).set(0, "", 0).amend({ topic: "SKIP", content, changes });
    run.at(301).enter(1, "start", 10);
    run.compare(1, 11, 2, 2, [["Raft", "term"]]).compare(1, 12, 0, 0, [["Raft", "proposals"]]);
    expect(run.view([301]).calls[0]!.lastSet).toEqual(wanted);
  });

  it.each([
    [2, ["reply()", "commit()"]],
    [9, ["commit()"]],
  ])("adds the write of event 1 only if event %i reads it just afterwards", (event, wanted) => {
    const run = new Run().enter(1, "reply", 10).run(1, 11).set(11, "match", 2, 0).leave(1);
    run.at(event).enter(2, "commit", 20);
    run
      .compare(2, 21, 1, 2, [["Raft", "match"]])
      .set(21, "commit", 2, 1)
      .leave(2);
    expect(run.view([event]).calls.map(({ text }) => text)).toEqual(wanted);
  });

  it("does not take the zero value of a field for a write", () => {
    const changes = [{ path: ["Raft", "proposals"], value: null }];
    const run = new Run().set(31, "proposals", 0).amend({ changes });
    run.at(9).enter(1, "start", 10);
    run.compare(1, 11, 0, 0, [["Raft", "proposals"]]);
    expect(run.view([9]).calls[0]!.lastSet).toEqual([]);
  });

  it("adds the call that has reset the timer of an idle ticker", () => {
    const run = new Run().enter(1, "vote", 10).run(1, 11).set(11, "deadline", 500, 0).leave(1);
    run.at(9).enter(2, "ticker", 20).step(2, 21, "round", { lastLine: 24, values: [] });
    run.compare(2, 22, 90, 500, [["Raft", "deadline"]]);
    expect(run.view([9]).calls.map(({ text }) => text)).toEqual(["vote()", "ticker()"]);
  });

  it.each([
    ["applied", true],
    ["other", false],
  ])("shows the end of the previous round if it wrote what is read: %s", (field, isShown) => {
    const run = new Run().enter(1, "applier", 10);
    const beginRound = () =>
      run
        .step(1, 11, "round", { lastLine: 15, values: [] })
        .compare(1, 12, 1, 9, [["Raft", "applied"]]);
    beginRound().run(1, 13).at(30).run(1, 14).set(14, field, 8, 1);
    beginRound().run(1, 13).set(13, "sent", 1, 0).amend({ isAnchor: true });
    expect(run.rows([30]).join().includes(`14 this.${field} = 8`)).toBe(isShown);
  });

  it("shows where the caller of a call still waits", () => {
    const run = new Run().enter(1, "spread", 10).run(1, 11).enter(2, "send", 20, 1).run(2, 21);
    run.run(1, 12).at(2).compare(2, 22, 1, 2).leave(2).at(51, 1).set(31, "term", 2, 1);
    expect(run.rows([2])[0]).toEqual(["11", "12", "still waits in #51, 500 ms later"]);
  });

  it("folds loggers, getters, literals and stubs, although there is room", () => {
    const run = new Run().enter(1, "send", 10).run(1, 11);
    run.enter(2, "DPrintf", 20, 1).compare(2, 21, 0, 1).leave(2).run(1, 12);
    run.enter(3, "termAt", 30, 1).compare(3, 31, 0, 1).leave(3, 7);
    run.step(1, 13, "statement", { lastLine: 16 });
    run.step(1, 13, "assign", { values: [{ source: "args", value: { term: 1 } }] }).run(1, 17);
    run.enter(4, "call", 40, 1).run(4, 41).packet("request", 41).leave(4);
    run.at(2).run(1, 18).leave(1);
    const lines = (room: number) =>
      run.view([2], room).calls[0]!.rows.flatMap((row) => ("line" in row ? row.line : []));
    expect(lines(50)).toEqual([12, 13, 17, 18]);
    expect(lines(Infinity)).toEqual([11, 21, 12, 31, 13, 14, 15, 16, 17, 41, 18]);
  });

  it("opens a literal in the first event if there is room", () => {
    const run = new Run().enter(1, "persist", 10).run(1, 11);
    run.step(1, 12, "statement", { lastLine: 14 });
    run.step(1, 12, "assign", { values: [{ source: "saved", value: { term: 1 } }] });
    run.run(1, 15).leave(1);
    const lines = (room: number) =>
      run.view([1], room).calls[0]!.rows.flatMap((row) => ("line" in row ? row.line : []));
    expect(lines(50)).toEqual([11, 12, 13, 14, 15]);
    expect(lines(0)).toEqual([11, 12, 15]);
  });

  it("shows each given event without room", () => {
    const run = new Run().enter(1, "build", 10).run(1, 11);
    run.compare(1, 19, 1, 2).leave(1).at(2).enter(2, "fail", 20).run(2, 21).leave(2);
    expect(run.rows([1, 2], 0)).toEqual([["11", "19 yes: 1 < 2"], ["21"]]);
  });

  it("does not take the initial values of fields for changes during a wait", () => {
    const run = new Run().enter(1, "tick", 10).run(1, 11).set(0, "term", 0, 0);
    Object.assign(run.entries.at(-1)!, { content: { kind: "change", cause: "start" } });
    expect(run.at(2).run(1, 12).rows([2])[0]).toContain(
      "continues in #2, 10 ms later; no field has changed",
    );
  });

  it("does not resume a caller when an inner function that it did not await ends", () => {
    const run = new Run().enter(1, "campaign", 10).run(1, 11).enter(2, "ask", 12, 1).run(2, 13);
    run.run(1, 18).at(2).leave(2).set(13, "votes", 2, 1);
    expect(run.view([2]).calls.map(({ text }) => text)).toEqual(["ask()"]);
  });

  it("shows the round of the first event, although only another round has an effect", () => {
    const run = new Run().enter(1, "replicate", 10);
    const round = (event: number) =>
      run.at(event).step(1, 11, "round", { lastLine: 14, values: [] });
    round(1).run(1, 12).set(12, "sent", 1, 0);
    round(20).compare(1, 13, 1, 2);
    expect(run.rows([20, 1], 0)[0]).toContain("13 yes: 1 < 2");
  });

  it("adds the sender's call, or names its event if there is no room", () => {
    const run = new Run().enter(1, "ask", 10).run(1, 11, 12).packet("request", 12).leave(1);
    run.at(2, 1).packet("arrival").enter(2, "vote", 20).run(2, 21, 22).leave(2, true);
    expect(run.view([2]).calls.map(({ server, origin }) => [server, origin])).toEqual([
      ["S0", undefined],
      ["S1", "receives Vote from S0, sent in #1"],
    ]);
    expect(run.view([2], 6)).toMatchObject({ calls: [{ server: "S1" }], related: [1] });
    expect(run.view([2, 1], 6)).toMatchObject({ calls: [{ event: 1 }, { event: 2 }], related: [] });
  });

  it("folds a call to its result and its writes, and opens one that decides first", () => {
    const run = new Run().enter(1, "handle", 10).run(1, 11);
    run.enter(2, "reset", 20, 1).run(2, 21, 22).set(22, "votes", 0, 2).leave(2, 5).run(1, 12);
    run.enter(3, "check", 30, 1).compare(3, 31, 1, 2).run(3, 32).set(32, "term", 3, 2).leave(3);
    expect(run.rows([1], 8)).toEqual([
      [
        "11 reset() = 5; reset: this.votes = 0 (was 2)",
        "12 check()",
        ">31 yes: 1 < 2",
        ">32 this.term = 3 (was 2)",
      ],
    ]);
  });

  it("folds a loop to its last round, and one that took another path", () => {
    const run = new Run().enter(1, "search", 10).run(1, 11);
    for (let i = 0; i < 6; i++) {
      run.step(1, 11, "round", { lastLine: 13, values: [{ source: "i", value: i }] });
      run.compare(1, 12, i === 3 ? 0 : 9, 5);
    }
    expect(run.rows([1])[0]!.filter((row) => !row.startsWith("12"))).toEqual([
      "3 rounds left out",
      "11 i = 3",
      "1 round left out",
      "11 i = 5",
    ]);
  });

  it("keeps a gap that lies in a round which is left out", () => {
    const run = new Run().enter(1, "broadcast", 10).run(1, 11, 12);
    for (let i = 0; i < 4; i++) {
      if (i === 2) run.at(2).set(31, "term", 2, 1).at(3);
      run.step(1, 12, "round", { lastLine: 14, values: [] }).run(1, 13);
    }
    expect(run.leave(1).rows([3])[0]).toContain(
      "continues in #3, 20 ms later; meanwhile term 1 → 2 (#2)",
    );
  });

  it("opens the calls through which an error is thrown", () => {
    const run = new Run().enter(1, "send", 10).run(1, 11, 12).enter(2, "termAt", 20, 1).run(2, 21);
    for (const call of [2, 1]) run.step(call, 0, "leave", { results: [], error: '"no entry"' });
    expect(run.rows([1])[0]!.at(-1)).toBe('>21 throws "no entry"');
  });

  it("answers a negated Go condition as it is written", () => {
    const note = {
      kind: "condition",
      line: 1,
      source: "ok",
      isTrue: false,
      operands: [],
      text: "no: ok",
    };
    expect(notesText([note as never], "if !ok {")).toBe("yes");
    expect(notesText([note as never], "if ok && late {")).toBe("no: ok");
  });

  it("shows only the event's round of a loop that runs through many events", () => {
    const run = new Run().enter(1, "ticker", 10).run(1, 11);
    for (let event = 1; event < 6; event++) {
      run.at(event).step(1, 11, "round", { lastLine: 13, values: [] });
      run.run(1, 12).set(12, "ticks", event, event - 1);
    }
    expect(run.rows([3])).toEqual([["11", "12 this.ticks = 3 (was 2)"]]);
    expect(run.rows([3, 5], 0)[0]).toContain("12 this.ticks = 5 (was 4)");
    expect(run.rows([3, 5])[0]).toContain("rounds left out; continues in #5");
  });

  it("does not continue a round with what ran after a gap in the recording", () => {
    const run = new Run()
      .enter(1, "applier", 10)
      .step(1, 11, "round", { lastLine: 14, values: [] });
    run.run(1, 12).set(12, "applied", 1, 0).at(300).run(1, 13);
    expect(run.rows([1])).toEqual([["11", "12 this.applied = 1 (was 0)"]]);
  });
});
