// Each rule of the explanations, from a short text of records; ../support/records.ts has the
// format.

import { entriesOf } from "@raft-stress/timeline";
import { describe, expect, it } from "vitest";
import { messageText } from "../../src/explain/describe/steps.ts";
import { operationsIn } from "../../src/explain/operations/feed.ts";
import { explained, explainedFailure, recordedRunOf } from "../support/records.ts";
import { apply, attempt, get, op, write, wrongValue } from "../support/requests.ts";

const tableWrite = 'S0/a 6 set "kv.seen[]", 1, 7';

describe("a value that occurs twice", () => {
  const twice = (between: string, check: string) =>
    wrongValue(
      "(one)",
      "(one)(one)",
      "occurs twice",
      `
      S0/a 0 boot null
      clerk 0 begin "Append", "k", "(one)"
      ${attempt(1, op("(one)"), `${write("(one)")}\n${tableWrite}`, false)}
      ${between}
      ${attempt(2, op("(one)", 2), `${check}\n${write("(one)(one)")}`)}
      clerk 0 end
      ${get("S0", "(one)(one)")}`,
    );
  const check = 'S0/a 4 true "op.Seq > kv.seen[op.Id]", 7, 1, 0';

  it("belongs to one operation although its attempts differ", () => {
    expect(twice("", "")).toMatchInlineSnapshot(`
      [
        "a clerk's Append("k", "(one)") took effect twice",
        "S0 applied it as entry 1, and set kv.data["k"] to "(one)" at kv.go:5",
        "S0 answered it with {Err:"OK"}; the reply was lost at kv.go:2",
        "a clerk sent Append {Key:"k" Value:"(one)" Id:7 Attempt:2} to S0 at kv.go:1",
        "S0 applied it as entry 2, and set kv.data["k"] to "(one)(one)" at kv.go:5",
      ]
    `);
  });

  it("belongs to the clerk that passes it on to the clerk of a group", () => {
    const records = `
      S0/a 0 boot null
      clerk 1 begin "Append", "k", "(one)"
      clerk 100 begin "Append", 3, "k", "(one)"
      ${attempt(1, op("(one)"), write("(one)"), false)}
      clerk 100 end
      clerk 100 begin "Append", "k", "(one)"
      ${attempt(2, op("(one)", 2), write("(one)(one)"))}
      clerk 100 end
      clerk 1 end
      ${get("S0", "(one)(one)")}`;
    expect(wrongValue("(one)", "(one)(one)", "occurs twice", records)).toContain(
      "a clerk sent it to S0 as a new request",
    );
  });

  it("shows a restart between the two executions", () => {
    const restart = `
      S0/a 8 snapshot 1
      S0/b 0 boot T("Persister", {snapshot: {"#length": 9}})
      S0/b 3 set "kv.data", {"#length": 1}`;
    expect(twice(restart, check)).toMatchInlineSnapshot(`
      [
        "a clerk's Append("k", "(one)") took effect twice",
        "S0 applied it as entry 1, and set kv.data["k"] to "(one)" at kv.go:5",
        "S0 answered it with {Err:"OK"}; the reply was lost at kv.go:2",
        "S0 restarted",
        "S0 found \`op.Seq > kv.seen[op.Id]\` true (1 and 0) at kv.go:4",
        "S0 applied it as entry 2, and set kv.data["k"] to "(one)(one)" at kv.go:5",
      ]
    `);
  });

  it("states no absence and no count for a part of the run that was dropped", () => {
    const boot = 'S0/b 0 boot T("Persister", {snapshot: {"#length": 9}})';
    const lines = (isTruncated: boolean) =>
      explained(
        "logs were not trimmed",
        `${boot}\nclerk 0 gap ${isTruncated}\nS0/a 7 leave`,
      ).join();
    expect(lines(false)).toContain("has saved no snapshot");
    expect(lines(true)).toBe("");
    expect(twice(`${boot}\nclerk 0 gap true`, check).join()).not.toMatch(/Append/);
  });

  it("goes back to a snapshot that came between the two executions", () => {
    const snapshot = 'S0/a 0 apply T("ApplyMsg", {SnapshotValid: true, SnapshotIndex: 2})';
    expect(twice(snapshot, check)).toContain("S0 received a snapshot up to index 2");
    expect(twice("", check).join()).not.toContain("snapshot");
  });
});

it("follows a missing value to the assignment that has installed its shard", () => {
  const shard = 'T("Shard", {Data: {"#map": []}})';
  const lines = wrongValue(
    "(one)(two)",
    "(two)",
    "is missing",
    `
    1:S0/a 0 boot null
    2:S0/a 0 boot null
    clerk 0 begin "Append", "k", "(one)"
    ${attempt(1, op("(one)"), write("(one)")).replaceAll("S0/", "1:S0/")}
    clerk 0 end
    2:S0/p 20 call -5, "KV.Pull", T("PullArgs", {Num: 2})
    1:S0/q 0 handle -5, T("PullArgs", {Num: 2})
    1:S0/q 21 set "reply.Data", {"#length": 0}
    1:S0/q 0 answer -5, ${shard}
    2:S0/p 20 return -5, true, ${shard}
    2:S0/p 22 start ${shard}, 4, 1, true
    ${apply("2:S0/a", 4, shard)}
    2:S0/a 23 set "kv.data", {"#length": 0}
    ${get("2:S0", "(two)")}`,
  );
  expect(lines).toMatchInlineSnapshot(`
    [
      "a clerk's Append("k", "(one)") was acknowledged,",
      "but S0 of group 2 answered Get("k") without it,",
      "and it was committed in another group",
      "S0 of group 1 applied it as entry 1, and set kv.data["k"] to "(one)" at kv.go:5",
      "S0 of group 2 set kv.data to <length 0> for index 4 at kv.go:23",
      "S0 of group 2 answered Get("k") with {Value:"(two)"} at kv.go:9",
    ]
  `);
});

it("blames the Put that should have removed a value", () => {
  const records = `S0/a 0 boot null
    clerk 0 begin "Append", "k", "wxyz"${attempt(1, op("wxyz"), write("wxyz"))}
    clerk 0 end
    clerk 0 begin "Put", "k", "abcd"
    ${attempt(2, op("abcd"), 'S0/a 4 false "op.Id > kv.seen", 7, 7, 7')}
    clerk 0 end${get("S0", "wxyz")}`;
  const output = "get wrong value, key k, wanted:\nabcd\n, got\n        wxyz\n";
  expect(
    explained("Get returned a wrong value", records, {
      output,
    }),
  ).toMatchInlineSnapshot(`
    [
      "a clerk's Put("k", "abcd") was acknowledged, but had no effect",
      "S0 applied it as entry 2",
      "S0 found \`op.Id > kv.seen\` false (7 and 7) at kv.go:4",
      "S0 answered it with {Err:"OK"} at kv.go:2",
    ]
  `);
});

it("does not count the Query of a sharded clerk as a part of its operation", () => {
  const query = attempt(2, 'T("Query", {Num: 1})', "");
  const records = `S0/a 0 boot null
    clerk 3 begin "Append", "k", "(one)"
    clerk 100 begin "Query", -1${query}
    clerk 100 end 1${attempt(3, op("(one)"), write("(one)"))}
    clerk 3 end${get("S0", "")}`;
  const [append, ofController] = operationsIn(recordedRunOf(records), undefined).operations;
  expect(entriesOf(append!)).toMatchObject([{ index: 3 }]);
  expect(entriesOf(ofController!)).toMatchObject([{ index: 2 }]);
});

it("finds a clerk that does not wait for its request", () => {
  const records = `S0/a 0 boot null
    clerk 3 begin "Append", "k", "(one)"
    clerk 4 end${get("S0", "")}`;
  expect(wrongValue("(one)", "", "is missing", records)).toContain("it returned at kv.go:4");
  const throughAnother = records.replace(
    "clerk 4 end",
    `clerk 100 begin "Put", "j", 1
    clerk 101 call -9, "KV.Put", T("Args", {})
    clerk 101 return -9, true, T("Reply", {})
    clerk 102 end
    $&`,
  );
  expect(wrongValue("(one)", "", "is missing", throughAnother).join()).not.toContain("it returned");
});

it("shows a reply that was used again only if it has kept a field", () => {
  const read = (Wrong: boolean) =>
    explained(
      "wrong answer",
      `
      clerk 0 begin "Get", "k"
      clerk 1 call -1, "KV.Get", T("Args", {})
      S0 0 handle -1, T("Args", {})
      S0 0 answer -1, T("Reply", {Wrong: false, Value: "a"})
      clerk 1 return -1, true, T("Reply", {Wrong: ${Wrong}, Value: "a"})
      clerk 0 end "a"`,
    ).join("\n");
  expect(read(true)).toContain("sent with a zero value in Wrong, which gob omits");
  expect(read(true)).toContain('a clerk got {Wrong:true Value:"a"} from Get');
  expect(read(false)).toBe('S0 answered Get with {Value:"a"}');
});

it("tells the errors that labgob has printed", () => {
  const output = "labgob error: lower-case field data of KV in RPC";
  expect(explained("wrong answer", get("S0", "a"), { output })).toContain(`- ${output}`);
});

it("finds an index that Start has returned twice in one term", () => {
  const second = (term: number) =>
    explained("wrong", `S0 1 start "a", 3, 1, true\nS0 1 start "b", 3, ${term}, true`);
  expect(second(1)[0]).toBe("- Start of S0 returned index 3 in term 1 for two commands");
  expect(second(2)).toEqual([]);
});

it("finds Puts that have taken effect although they were refused, or share a version", () => {
  const put = (who: string, value: string, error: string) => {
    const request = attempt(who === "other" ? 1 : 2, op(value), "").replaceAll("clerk", who);
    return `${who} 0 begin "Put", "k", "${value}", 4${request}\n${who} 0 end "${error}"\n`;
  };
  const read = 'reader 0 begin "Get", "k"\nreader 0 end "mine", 5, "OK"';
  const first = (records: string) =>
    explainedFailure("Wrong number of puts", records).findings.story?.sentence;
  expect(first(put("clerk", "mine", "ErrVersion") + read)).toBe(
    `a clerk's Put("k", "mine", 4) returned "ErrVersion", but Get("k") returned its value`,
  );
  expect(first(put("clerk", "mine", "ErrMaybe") + read)).toBeUndefined();
  // Another clerk has written what was read.
  expect(
    first(put("other", "mine", "OK") + put("clerk", "mine", "ErrVersion") + read),
  ).toBeUndefined();
  expect(first(put("other", "theirs", "OK") + put("clerk", "mine", "OK") + read)).toBe(
    `a clerk's Put("k", "mine", 4) succeeded, as did a clerk's Put("k", "theirs", 4) ` +
      "with the same version",
  );
});

describe("a request that does not end", () => {
  const timeout = { failure: { kind: "timeout" } } as const;

  it("is one that a server repeats, whatever the reply says", () => {
    const pull = (i: number) => `
      @${200 * i} 2:S0 20 call -${i}, "KV.Pull", T("PullArgs", {Num: 2})
      1:S0/${i} 0 handle -${i}, T("PullArgs", {Num: 2})
      1:S0/${i} 21 true "kv.num < args.Num", 23, 1, 2
      1:S0/${i} 22 leave
      1:S0/${i} 0 answer -${i}, T("Reply", {Err: ""})
      2:S0 20 return -${i}, true, T("Reply", {Err: ""})`;
    const records = `
      1:S0/a 0 boot null
      2:S0/a 0 boot null
      @50 1:S0/a 30 set "kv.num", 1
      1:S0/a 29 false "kv.pending == 0", 31, 3, 0
      ${[1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map(pull).join("")}`;
    expect(explained("still running", records, timeout)).toMatchInlineSnapshot(`
      [
        "S0 of group 2 has repeated Pull {Num:2} for 1.8 s: 10 times {Err:""}",
        "S0 of group 1 found \`kv.num < args.Num\` true (1 and 2) at kv.go:21",
        "S0 of group 1 answered it with {Err:""} at kv.go:22",
      ]
    `);
  });

  it("says so if a clerk never tries another server", () => {
    const refused = (servers: number) => (i: number) =>
      `
      @${200 * i} clerk 1 call -${i}, "KV.Get", T("Args", {})
      S${i % servers}/${i} 0 handle -${i}, T("Args", {})
      S${i % servers}/${i} 2 start 1, -1, 1, false
      S${i % servers}/${i} 0 answer -${i}, T("Reply", {Err: "no"})
      clerk 1 return -${i}, true, T("Reply", {Err: "no"})`;
    const first = (servers: number) => {
      const attempts = [1, 2, 3, 4, 5, 6].map(refused(servers)).join("");
      const begin = 'S0 0 boot null\nS1 0 boot null\nclerk 0 begin "Get", "k"';
      return explained("still running", begin + attempts, timeout)[0];
    };
    expect(first(1)).toMatch(/^a clerk has repeated Get\("k"\), always at S0, for 1.0 s: 6 times/);
    expect(first(2)).not.toContain("always");
  });

  it("is not said to be repeated if its last attempt has hung", () => {
    const records = `clerk 0 begin "Get", "k"
      clerk 1 call -1, "KV.Get", T("Args", {})
      clerk 1 return -1, false, null
      @1000 clerk 1 call -2, "KV.Get", T("Args", {})
      @9000 S0 1 leave`;
    expect(explained("still running", records, timeout)[0]).toBe(
      'a clerk has waited for Get("k") for 8.0 s',
    );
  });

  it("nor if an earlier one of several parallel attempts has hung", () => {
    const records = `clerk 0 begin "Get", "k"
      @1000 clerk 1 call -1, "KV.Get", T("Args", {})
      @1500 clerk/b 1 call -2, "KV.Get", T("Args", {})
      clerk/b 1 return -2, false, null
      @9000 S0 1 leave`;
    expect(explained("still running", records, timeout)[0]).toBe(
      'a clerk has waited for Get("k") for 8.0 s',
    );
  });

  it("or one whose handler polls for an index that does not come", () => {
    const records = `
      clerk 0 begin "Append", "k", "v"
      clerk 1 call -1, "KV.Append", ${op("v")}
      S0/h 0 handle -1, ${op("v")}
      S0/h 2 start ${op("v")}, 8, 1, true
      @5000 S0/r 40 false "rf.applied < rf.commit", 42, 7, 7`;
    expect(explained("still running", records, timeout)).toMatchInlineSnapshot(`
      [
        "a clerk has waited for Append("k", "v") for 5.0 s",
        "S0 proposed it as entry 8, which no replica was seen to apply at kv.go:2",
      ]
    `);
  });
});

it("shows what keeps a log from being trimmed", () => {
  const records = (work: string) => `S0 0 boot null\n${apply("S0", 1, "1")}\n${work}`;
  const never = 'S0 7 false "kv.size() > kv.limit", 9, 5, 8';
  expect(explained("logs were not trimmed", records(never))).toMatchInlineSnapshot(`
    [
      "- S0 has saved no snapshot since it started at #0",
      "S0 found \`kv.size() > kv.limit\` false (5 and 8) at kv.go:7",
    ]
  `);
  // Before 2021, the method has any name.
  const saved = records(`S0 201 save {"#length": 9}\n${never}`);
  expect(explained("logs were not trimmed", saved).join()).not.toContain("no snapshot");
  const refused = 'S0 8 snapshot 1\nS0 50 true "index <= rf.base", 52, 1, 4';
  expect(explained("logs were not trimmed", records(refused))).toMatchInlineSnapshot(`
    [
      "- S0 has saved no snapshot since it called Snapshot at #2",
      "S0 made a snapshot up to index 1 at kv.go:8",
      "S0 found \`index <= rf.base\` true (1 and 4) at kv.go:50",
    ]
  `);
});

it("shows the error of a reply beside the field that was asked for", () => {
  const reply = { "#type": "Reply", Err: "ErrNoKey", Value: "" };
  expect(messageText(reply, ["Value"])).toBe('{Err:"ErrNoKey" Value:""}');
  expect(messageText({ ...reply, Err: "OK" }, ["Value"])).toBe('{Value:""}');
});

it("counts the requests of Raft by the line that starts their goroutines", () => {
  const send = (line: number, id: number) =>
    `S0 ${line} go ${id}\nS0/${id} 60 call ${id}, "Raft.AppendEntries", T("Args", {Term: 1})\n`;
  expect(explained("too many RPCs (99)", send(11, 2) + send(12, 3) + send(12, 4))[0]).toBe(
    "- the servers sent 2 AppendEntries from kv.go:12",
  );
});

it("counts the loops that send, if they were started at different times", () => {
  const records = `S0/a 8 go 2
    S0/one 12 return 0, false, null
    @2000 S0/a 8 go 3
    S0/two 12 return 0, false, null
    @4000 S0/two 12 call 1, "Raft.AppendEntries", T("Args", {})
    S0/one 12 call 2, "Raft.AppendEntries", T("Args", {})`;
  expect(explained("too many RPCs (99)", records).slice(1)).toEqual([
    "- goroutines of S0 that started at 1 ms and 2.0 s still send them",
    "S0 started a goroutine at kv.go:8",
  ]);
});

describe("goroutines that wait", () => {
  const waiting = (id: number, state: string, more = "", file = "raft.go") =>
    `goroutine ${id} [${state}]:\nlab/raft.(*Raft).f${id}()\n\t/lab/raft/${file}:${id}\n` +
    `server: ["raft",0,1,false]\nwaited: 5000 ms\n${more}\n`;
  const lock = (holder: number) => `lock: taken by goroutine ${holder} at /lab/raft/raft.go:7\n`;
  const stuck = (stacks: string) => explained("timed out", "", { stacks });

  it("keep their time, and get no event, if the record of the wait was dropped", () => {
    const records = `
      S1 5 boot null
      @0 clerk 0 gap false
      @5413 S0 6 leave`;
    const stacks = waiting(20, "sync.Mutex.Lock", lock(20));
    expect(
      explainedFailure("timed out", records, { stacks }).findings.explanation!.steps,
    ).toMatchObject([{ event: 0, atMs: 413 }]);
  });

  it("have waited for at least the time that is stated", () => {
    const [one, other] = [11_600, 13_000].map((ms) =>
      waiting(20, "sync.Mutex.Lock", lock(1)).replace("5000", `${ms}`).replace("20 [", `${ms} [`),
    );
    expect(stuck(one! + other)[0]).toMatch(/ for 11 s or more;/);
  });

  it("include every handler if the test says that a call did not return", () => {
    const handler = (id: number, state: string) =>
      waiting(id, state)
        .replace("server:", "lab/labrpc.(*Service).dispatch()\n\t/lab/labrpc/labrpc.go:9\n$&")
        .replace("5000 ms", "40 ms");
    const stacks = handler(10, "select") + handler(20, "sleep");
    expect(explained("Submit didn't return", "", { stacks }).slice(-2)).toEqual([
      "S1 began to wait in select at raft.go:10",
      "S1 began to wait in time.Sleep at raft.go:20",
    ]);
    expect(explained("timed out", "", { stacks, failure: { kind: "timeout" } })).toEqual([]);
  });

  it("include a call that the test has made itself, if it says that it did not return", () => {
    const stacks = waiting(10, "select").replace(
      "server:",
      "lab/raft.TestDeposed.func1()\n\t/lab/raft/raft_test.go:9\n$&",
    );
    expect(explained("Submit didn't return", "", { stacks }).at(-1)).toBe(
      "S1 began to wait in select at raft.go:10",
    );
  });

  it("are followed to the holder of their lock", () => {
    const first = waiting(10, "sync.Mutex.Lock", lock(20));
    expect(stuck(first + waiting(20, "chan send"))).toMatchInlineSnapshot(`
      [
        "- S1 has waited to send to a channel for 5.0 s",
        "S1 began to wait for a lock at raft.go:10",
        "S1 began to wait to send to a channel, with the lock of raft.go:7 at raft.go:20",
      ]
    `);
    expect(stuck(first)[0]).toMatch(
      /; a goroutine took it at raft.go:7, and ended without Unlock$/,
    );
    expect(stuck(waiting(20, "sync.Mutex.Lock", lock(20)))[0]).toMatch(
      /the same goroutine took it/,
    );
  });

  it("name the blocked holder of their lock even after a short wait", () => {
    const both = waiting(10, "sync.Mutex.Lock", lock(20)) + waiting(20, "chan send");
    const short = both.replaceAll(/waited: \d+ ms/g, "waited: 300 ms");
    expect(stuck(short)[0]).toMatch(
      /^- S1 waits for a lock at \S*go:10; a goroutine took it at \S*:7, and waits at \S*go:20$/,
    );
    // A sleep without a call of Sleep in that line is a delay of the schedule.
    expect(stuck(short.replace("[chan send", "[sleep")).join()).not.toContain("took it");
  });

  it("do not count in a killed server", () => {
    const stacks = waiting(20, "sync.Mutex.Lock", lock(20));
    expect(stuck(stacks.replace("1,false", "1,true"))).toEqual([]);
  });

  it("explain a log that is not trimmed", () => {
    const stacks = waiting(20, "sync.Mutex.Lock", lock(20));
    expect(explained("logs were not trimmed", "", { stacks })[0]).toMatch(/waited for a lock/);
  });

  it("are the user's in a config.go that belongs to no lab", () => {
    const stacks = waiting(10, "sync.Mutex.Lock", lock(20), "config.go");
    expect(stuck(stacks)).toEqual([]);
    expect(stuck(stacks.replace(/server: .*\n/, ""))[1]).toMatch(/ at config.go:10$/);
  });
});

it("says how a value is wrong if no operation explains it", () => {
  const first = (start: string) => {
    const output = `Get(k): expected:\n        ${start}bc\n        received:\n        ${start}xy\n`;
    return explained("Get returned a wrong value", get("S0", `${start}xy`), { output })[0];
  };
  expect(first("a")).toBe('- Get returned "axy" instead of "abc"');
  expect(first("a".repeat(30))).toBe('- from character 31 on, "bc" was expected and "xy" received');
});

it("finds the refusal that goes on if the trace cannot read the messages", () => {
  const records = `
    S0/c 60 call 1, "Raft.Sync", T("Args", {PrevIndex: 6})
    S1 0 handle 1, T("Args", {PrevIndex: 6})
    S1 70 true "args.PrevIndex > rf.last", 72, 6, 1
    S1 71 leave
    S1 0 answer 1, T("Reply", {Done: false})
    S0/c 60 return 1, true, T("Reply", {Done: false})
    S0/c 62 false "reply.Done", 64`;
  expect(explained("one(1) failed to reach agreement", records)).toMatchInlineSnapshot(`
    [
      "S0 sent Sync {PrevIndex:6} to S1 at kv.go:60",
      "S1 found \`args.PrevIndex > rf.last\` true (6 and 1) at kv.go:70",
      "S1 answered Sync with {Done:false} at kv.go:71",
      "S0 got {Done:false} from Sync at kv.go:60",
    ]
  `);
});
