// Failures that concern many operations; ../support/records.ts has the format of the texts.
import { Trace } from "@raft-stress/timeline/trace";
import { tracePacket } from "@raft-stress/timeline/trace-packet";
import { expect, it } from "vitest";
import { explained } from "../support/records.ts";
import { apply, attempt, get, op, write, wrongValue } from "../support/requests.ts";

it("finds the operations that a history cannot order, and follows them", () => {
  const operation = (Op: number, value: string, got: string, fromMs: number) =>
    `T("Operation", {ClientId: ${Op}, Input: T("In", {Op: ${Op}, Key: "k", Value: "${value}"}), ` +
    `Output: T("Out", {Value: "${got}"}), Call: ${fromMs}e6, Return: ${fromMs + 9}e6})`;
  const lines = (got: string) =>
    explained(
      "history is not linearizable",
      `S0/a 0 boot null
      clerk 0 begin "Put", "k", "one"${attempt(1, op("one"), write("one"))}
      clerk 0 end${get("S1", got)}
      clerk 0 history [${operation(1, "one", "", 2)}, ${operation(0, "", got, 12)}]`,
    );
  expect(lines("")).toMatchInlineSnapshot(`
    [
      "- Get(k) returned "" at 0.02 s, but Put(k, one) had returned at 0.01 s",
      "- client 1, from 0.002 to 0.011 s: Put(k, one)",
      "- client 0, from 0.012 to 0.021 s: Get(k) = """,
      "client 0's Get("k") was answered at applied index 0,",
      "but Put("k", "one") had returned before,",
      "and is entry 1",
      "S0 applied Put("k", "one") as entry 1, and set kv.data["k"] to "one" at kv.go:5",
      "S1 answered it with {Value:""} at kv.go:9",
    ]
  `);
  expect(lines("one")).toEqual([]);
});

it("says in which phase slow operations spend their time", () => {
  const lines = (count: number) => {
    const indices = Array.from({ length: count }, (_, i) => i + 1);
    const moment = { events: 0, nowMs: 0 };
    const trace = new Trace("trace", moment);
    // Each entry waits for the next heartbeat.
    const records = indices.map((index) => {
      moment.nowMs = 100 * index + 90;
      const request = { term: 1, prevLogIndex: index - 1, prevLogTerm: 1, entries: [{ term: 1 }] };
      const packet = { from: 0, to: 1, call: index, method: "AppendEntries" };
      tracePacket(trace, { ...packet, kind: "request" }, request);
      return attempt(index, op("v"), "")
        .replace("clerk", `@${100 * index} clerk`)
        .replace("S0/a", `@${100 * index + 92} S0/a`);
    });
    return explained("Operations completed too slowly", records.join(""), {
      entries: trace.entries,
    });
  };
  expect(lines(12).slice(0, 2)).toEqual([
    "- an operation takes 100.0 ms on average: " +
      "88.0 ms from Start to the first AppendEntries with the entry",
    "- 8.0 ms from the return of the handler until the next request arrives at the leader",
  ]);
  // So few say nothing of an average.
  expect(lines(5)).toEqual([]);
});

it("shows where a clerk has accepted an error", () => {
  const lines = (error: string) =>
    wrongValue(
      "(one)",
      "",
      "is missing",
      `S0/a 0 boot null
      clerk 0 begin "Put", "j", "earlier"${attempt(9, op("earlier"), "")}
      clerk 0 end
      clerk 0 begin "Append", "k", "(one)"
      clerk 1 call -1, "KV.Append", ${op("(one)")}
      S0/h 0 handle -1, ${op("(one)")}
      S0/h 0 answer -1, T("Reply", {Err: "${error}"})
      clerk 1 return -1, true, T("Reply", {Err: "${error}"})
      clerk 2 false "reply.Err == ErrWrongLeader", 4
      clerk 5 true "ck.isVerbose", 7
      clerk 0 end${get("S0", "")}`,
    );
  const accepted = 'a clerk got {Err:"ErrTimeout"} from Append at kv.go:1';
  expect(lines("ErrTimeout")).toContain(accepted);
  expect(lines("OK").join()).not.toContain("a clerk got");
});

it("says that another group has answered for a shard that it lacks", () => {
  const owns = '2:S0/get 7 true "kv.owns(key)", 8';
  const read = get("2:S0", "").replace("2:S0/get 9", `${owns}\n$&`);
  const records = `1:S0/a 0 boot null
    2:S0/a 0 boot null
    clerk 0 begin "Append", "k", "(one)"
    ${attempt(1, op("(one)"), write("(one)")).replaceAll("S0/", "1:S0/")}
    clerk 0 end
    ${apply("2:S0/a", 2, '"config"')}
    2:S0/a 30 set "kv.shards[]", true, 3${read}`;
  expect(wrongValue("(one)", "", "is missing", records)).toMatchInlineSnapshot(`
    [
      "a clerk's Append("k", "(one)") was acknowledged,",
      "but S0 of group 2 answered Get("k") without it,",
      "and it was committed in another group",
      "S0 of group 1 applied it as entry 1, and set kv.data["k"] to "(one)" at kv.go:5",
      "S0 of group 2 answered Get("k") with {Value:""} at kv.go:9",
    ]
  `);
});

it("follows a change that a later query does not show", () => {
  const adds = 'S0/a 5 set "kv.configs", {"#length": 2}';
  const lines = (work: string) =>
    explained(
      "wanted 2 groups, got 1",
      `clerk 0 begin "Join", 1${attempt(1, op("first"), adds)}
      clerk 0 end
      clerk 0 begin "Join", 2${work}
      clerk 0 end${get("S0", "first").replace('"Get", "k"', '"Query", -1')}`,
    );
  const skip = 'S0/a 4 true "op.Id <= kv.seen", 7, 7, 7';
  expect(lines(attempt(2, op("second"), skip))).toEqual([
    "a clerk's Join(2) was acknowledged, but had no effect",
    "S0 applied it as entry 2",
    "S0 found `op.Id <= kv.seen` true (7 and 7) at kv.go:4",
    'S0 answered it with {Err:"OK"} at kv.go:2',
  ]);
  expect(lines("")).toContain("a clerk's Join(2) was acknowledged, but no replica applied it");
  expect(lines(attempt(2, op("second"), adds)).join()).not.toMatch(/found|Join/);
});

it("shows the condition that led to an unwanted snapshot", () => {
  const records = `S0 8 true "kv.size() > kv.limit", 10, 9, -1
    S0 9 snapshot 3`;
  const unwanted = "snapshot too large (900), should not be used when maxraftstate = -1";
  expect(explained(unwanted, records)).toMatchInlineSnapshot(`
    [
      "S0 found \`kv.size() > kv.limit\` true (9 and -1) at kv.go:8",
      "S0 made a snapshot up to index 3 at kv.go:9",
    ]
  `);
});

it("explains the result that the test has rejected, while another clerk waits", () => {
  const waits = `S0/a 0 boot null
    clerk/other 0 begin "Put", "plum"
    clerk/other 1 call -1, "KV.Put", ${op("plum")}`;
  const read = get("S0", "wrong").replace("clerk", "@5000 clerk");
  const lines = explained("Get has failed", waits + read);
  expect(lines).toContain('S0 answered Get with {Value:"wrong"} at kv.go:9');
  expect(lines.join()).not.toContain("plum");
  expect(explained("no result", `${waits}${read}\n@5500 S0/a 3 true "x"`).join()).toContain("plum");
});
