// Which operation a lab's report follows; ../support/records.ts has the format of the texts.

import { describe, expect, it } from "vitest";
import { flat } from "../../../results/test/flat-failure.ts";
import { explained, explainedFailure } from "../support/records.ts";
import { apply, attempt, get, op, write, wrongValue } from "../support/requests.ts";

const inGroup = (group: number, records: string) => records.replaceAll("S0/", `${group}:S0/`);
const append = (value: string, index: number, work = write(value)) => `
  clerk 0 begin "Append", "k", "${value}"${attempt(index, op(value), work)}
  clerk 0 end`;

it("follows a refused Put that took effect, and not one that was rightly refused", () => {
  const refusal = (index: number, value: string, error: string) =>
    attempt(index, op(value), "").replaceAll('"OK"', `"${error}"`);
  const records = `1:S0/a 0 boot null
    7:S0/a 0 boot null
    clerk 3 begin "Put", "k", "mine", 61
    clerk 100 begin "Put", "k", "mine", 61
    ${inGroup(1, attempt(1, op("mine"), write("mine"), false))}
    ${inGroup(1, refusal(2, "mine", "ErrWrongGroup"))}
    clerk 100 end "ErrWrongGroup"
    clerk 100 begin "Put", "k", "mine", 61${inGroup(7, refusal(3, "mine", "ErrVersion"))}
    clerk 100 end "ErrVersion"
    clerk 4 end "ErrVersion"
    clerk 3 begin "Put", "k", "late", 61${inGroup(7, refusal(4, "late", "ErrVersion"))}
    clerk 4 end "ErrVersion"${get("7:S0", "mine")}`;
  expect(explained("Wrong number of puts", records)).toMatchInlineSnapshot(`
    [
      "a clerk's Put("k", "mine", 61) took effect, but returned "ErrVersion"",
      "S0 of group 1 applied it as entry 1, and set kv.data["k"] to "mine" at kv.go:5",
      "S0 of group 1 answered it with {Err:"OK"}; the reply was lost at kv.go:2",
      "S0 of group 1 answered the retry with {Err:"ErrWrongGroup"} at kv.go:2",
      "a clerk sent it to S0 of group 7 as a new request",
      "S0 of group 7 answered the retry with {Err:"ErrVersion"} at kv.go:2",
      "it returned "ErrVersion" at kv.go:4",
    ]
  `);
});

it("shows a waiter that was registered after its command had been applied", () => {
  const submit = (index: number, between: string, result: string) => `
    S0/t 1 begin "Submit", ${index}
    S0/t 2 start ${index}, ${index}, 1, true
    ${between}
    S0/t 9 end "${result}"`;
  const register = 'S0/t 4 set "kv.waiting[]", null, 1';
  const failure = (between: string) =>
    explainedFailure(
      "expected 1 instead of 2",
      `${submit(1, between, "ErrWrongLeader")}\nclerk 1 begin "Submit", 2\nclerk 9 end "OK"`,
    );
  const late = failure(`${apply("S0/a", 1, "1")}\n${register}`);
  expect(late.findings.story!.sentence).toBe(
    `the test's Submit(1) was applied, but returned "ErrWrongLeader"`,
  );
  expect(late.findings.leads![0]!.place).toMatch(/kv.go:4$/);
  expect(failure(`${register}\n${apply("S0/a", 1, "5")}`).findings.story).toBeUndefined();
});

it("says that the servers which a clerk asks are down, unless they have restarted", () => {
  const call = (i: number) => `
    @${500 * i} clerk 1 call -${i}, "KV.Get", T("Args", {}), 1
    clerk 1 return -${i}, false, null`;
  const changes = [true, false].map((isUp) => ({ name: "a", server: 0, isUp, event: 1, atMs: 1 }));
  const sentence = (end: string) =>
    explained(
      "still running",
      `S0 0 boot null\nclerk 0 begin "Get", "k"${[1, 2, 3].map(call).join("")}\n${end}`,
      { failure: { kind: "timeout" }, endpoints: { names: [undefined, "a"], changes } },
    )[0];
  expect(sentence("")).toBe(
    'a clerk has sent Get("k") only to servers that are down for 1.0 s: S0',
  );
  expect(sentence("S0 0 boot null")).toContain("has repeated");
  expect(sentence(`S0 0 boot null${call(4)}`)).toContain("only to S0 for 1.5 s, without reaching");
});

it("follows the call in which the test waits, and not one in the minority of a partition", () => {
  const records = `minority 0 begin "Get", "other"
    minority 1 call -1, "KV.Get", T("Args", {})
    test 0 begin "Get", "k"
    test 1 call -2, "KV.Get", T("Args", {})
    @5000 S0 1 leave`;
  const stacks = "goroutine 2 [chan receive]:\nlab/kv.TestPartition()\n\t/lab/kv_test.go:9\n\n";
  const { story } = flat(
    explainedFailure("late", records, { failure: { kind: "timeout" }, stacks }),
  );
  expect(story!.sentence).toContain('has waited for Get("k")');
});

it("takes the reply that came last for the one that a clerk has used", () => {
  const request = (id: number) => `
    clerk 1 call -${id}, "KV.Get", T("Args", {})
    S${id} 0 handle -${id}, T("Args", {})
    S${id} 0 answer -${id}, T("Reply", {Value: "${id}"})`;
  const reply = (id: number) => `\nclerk 1 return -${id}, true, T("Reply", {Value: "${id}"})`;
  const records = `clerk 0 begin "Get", "k"${request(1) + request(2) + reply(2) + reply(1)}
    clerk 0 end "1"`;
  expect(explained("wrong", records)).toEqual(['S1 answered Get with {Value:"1"}']);
});

it.each([
  ["chan send (nil chan)", "S1/a 4 leave", true],
  ["chan send", 'S1/a 4 offer T("ApplyMsg", {})', true],
  ["chan send", "S1/a 4 leave", false],
])("names a brief wait in %s after `%s`: %s", (state, records, isNamed) => {
  const stacks = `goroutine 1 [${state}]:\nlab/kv.f()\n\t/lab/kv.go:5\ncreated by lab/kv.Make
server: ["kv",0,1,false]\nwaited: 20 ms\n\n`;
  const lines = explained("one(1) failed to reach agreement", records, { stacks });
  expect(lines.some((line) => /S1 began to wait to send .* at kv\.go:5/.test(line))).toBe(isNamed);
});

describe("a write that a read lacks", () => {
  const sentence = (records: string) =>
    explainedFailure("wrong", records + get("S1", "")).findings.story?.sentence;

  it("may have reached the reader only in a snapshot", () => {
    const snapshot = 'S1/a 0 apply T("ApplyMsg", {SnapshotValid: true, SnapshotIndex: 4})';
    expect(sentence(`${append("(one)", 1)}\n${snapshot}`)).toMatch(
      /after it had got a snapshot; it never applied that write$/,
    );
  });

  it("is followed on the reader, and not on the server that acknowledged it", () => {
    const again = `S1/b 0 boot null\n${apply("S1/b", 1, op("(one)"))}`;
    const records = `${append("(one)", 1)}\n${apply("S1/a", 1, op("(one)"))}\n${again}`;
    const { story } = flat(explainedFailure("wrong", records + get("S1", "")));
    expect(story!.steps.map(({ text }) => text.split(",")[0])).toEqual([
      "S1 applied it as entry 1",
      "S1 applied it again as entry 1",
      'S1 answered Get("k") with {Value:""}',
    ]);
  });

  it("is not blamed if a Put may have replaced it", () => {
    expect(sentence(`${append("(one)", 1)}\nother 0 begin "Put", "k", ""`)).toBeUndefined();
  });

  it("is not called uncommitted if it may be in a batch", () => {
    const unlinked = 'clerk 0 begin "Append", "k", "(one)"\nclerk 0 end';
    expect(sentence(unlinked)).toContain("no replica applied it");
    expect(sentence(`${unlinked}\n${apply("S1/a", 1, `[${op("(one)")}]`)}`)).toBeUndefined();
  });

  it("is not said to have no effect if no write was seen to have one", () => {
    expect(sentence(append("(one)", 1, ""))).not.toContain("no effect");
  });
});

it("tells the replay of a log from an entry that is executed twice", () => {
  const story = (between: string) =>
    explainedFailure(
      "wrong",
      `${append("(one)", 1)}\n${between}
      ${apply("S0/a", 1, op("(one)"))}\n${write("(one)")}${get("S0", "(one)")}`,
    ).findings.story;
  expect(story("")!.sentence).toContain("took effect twice");
  expect(story("S0/a 0 boot null")).toBeUndefined();
});

it("finds a handler that repeats a write, although the message lacks the value", () => {
  const again = write("(one)(one)").replace("S0/a", "S0/h1");
  const records = append("(one)", 1, `${write("(one)")}\n${again}`) + get("S0", "(one)(one)");
  const output = "duplicate element (one) in Append result\n";
  const reason = "Get returned a value in which a part occurs twice";
  expect(explainedFailure(reason, records, { output }).findings.leads![0]!.text).toContain(
    "S0 executed it in its handler",
  );
});

it("finds a read that was answered before its own entry was applied", () => {
  const read = get("S0", "old").replace("S0/get 9", 'S0/get 2 start "get", 5, 1, true\n$&');
  const elsewhere = apply("S1/a", 1, op("earlier"));
  expect(explained("wrong", elsewhere + read)[0]).toContain("by S0, which had not applied it");
  // Without any delivery, the lab's apply channel may have no hooks.
  expect(explained("wrong", read).join()).not.toContain("not applied");
});

it("does not take a store for the replica whose label it has got", () => {
  // Line 200 is in another package than line 1.
  const records = `S0/a 1 boot null${append("(one)", 1)}
    clerk 0 begin "Put", "j", "two"
    clerk 1 call -2, "Store.Put", ${op("two")}
    S0/h 200 handle -2, ${op("two")}
    S0/h 0 answer -2, T("Reply", {Err: "OK"})
    clerk 1 return -2, true, T("Reply", {Err: "OK"})
    clerk 0 end${get("S0", "two").replace('"Get", "k"', '"Get", "j"')}`;
  const sentence = (text: string) => explainedFailure("wrong", text).findings.story?.sentence;
  expect(sentence(records)).toBeUndefined();
  expect(sentence(records.replace("200 handle", "2 handle"))).toContain("no replica applied it");
});

it.each([
  ["is seen", 'S0/h 5 set "s.texts[]", "one", "k"'],
  ["is out of sight", ""],
])("does not call a Put unapplied at a store without Raft, whose write %s", (_, write) => {
  const records = `S0/h 0 boot null
    clerk 0 begin "Put", "k", "one"
    clerk 1 call -1, "Store.Put", ${op("one")}
    S0/h 0 handle -1, ${op("one")}
    ${write}
    S0/h 0 answer -1, T("Reply", {Err: "OK"})
    clerk 1 return -1, true, T("Reply", {Err: "OK"})
    clerk 0 end${get("S0", "one")}`;
  expect(explainedFailure("the last change is missing", records).findings.story).toBeUndefined();
});

it("follows a service without Raft through its handlers", () => {
  const request = (id: number) => `
    clerk 1 call -${id}, "KV.Append", ${op("(one)")}
    handler/${id} 0 handle -${id}, ${op("(one)")}
    ${write("(one)").replace("S0/a", `handler/${id}`)}
    handler/${id} 0 answer -${id}, T("Reply", {})
    clerk 1 return -${id}, ${id === 2}, T("Reply", {})`;
  const records = `clerk 0 begin "Append", "k", "(one)"${request(1)}${request(2)}
    clerk 0 end${get("handler", "(one)(one)")}`;
  expect(wrongValue("(one)", "(one)(one)", "occurs twice", records)[0]).toContain("effect twice");
});
