import fc from "fast-check";
import { expect, it } from "vitest";
import { decodeLabel, innermostText, moduleFrames, ownFrames } from "../src/frames.ts";
import { type Goroutine, parseGoroutines } from "../src/goroutines.ts";
import { followWaits, lockDeadlock } from "../src/waits.ts";

const id = fc.integer({ min: 1, max: 99_999 });

const call = fc.record({
  name: fc.constantFrom(
    "main.main",
    "panic",
    "example.org/a%2eb/raft.(*Raft).Start",
    "lab/kv.TestA.func1.2",
    "lab/kv.Map[...].func1",
    "lab/kv.(*Set[...]).Add",
    "lab/kv.größe",
  ),
  args: fc.constantFrom("", "...", "_, _", "0xc000012340, {0x1?, 0x2}", "{{0x0, ...}, 0x1}"),
  file: fc.constantFrom("/a/raft.go", "C:/Users/A B/x_test.go", "/a.go/b (1)/c.go", "_testmain.go"),
  line: id,
});

const goroutine = fc
  .record({
    id,
    state: fc.constantFrom(
      "running",
      "chan send (nil chan)",
      "sync.Mutex.Lock",
      "select (durable)",
    ),
    minutes: fc.nat(3),
    isInBubble: fc.boolean(),
    frames: fc.array(call, { maxLength: 4 }),
    creator: fc.constantFrom("", "testing.(*T).Run", "lab/raft.Make"),
    server: fc.option(
      fc.tuple(fc.constant("raft"), fc.nat(9), fc.nat(4), fc.boolean()).map(decodeLabel),
      {
        nil: undefined,
      },
    ),
    waitedMs: fc.nat(600_000),
    partner: fc.option(id, { nil: undefined }),
    holders: fc.array(fc.record({ id, line: fc.constant("raft.go:27") }), { maxLength: 2 }),
  })
  .map((each) => ({ ...each, parent: each.creator ? 1 : undefined }));

/** Prints a goroutine as Go does: with registers after a signal, and else with an offset. */
function printed(each: Goroutine, isAfterSignal: boolean): string {
  const status = [
    each.state,
    ...(each.minutes > 0 ? [`${each.minutes} minutes`] : []),
    ...(isAfterSignal ? ["locked to thread"] : []),
    ...(each.isInBubble ? ["synctest bubble 1"] : []),
  ];
  const end = isAfterSignal ? " +0x1a fp=0xc1 sp=0xc2 pc=0x43" : "";
  return [
    `goroutine ${each.id} ${isAfterSignal ? "gp=0xc000002380 m=nil " : ""}[${status.join(", ")}]:`,
    ...each.frames.map(({ name, args, file, line }) => `${name}(${args})\n\t${file}:${line}${end}`),
    ...(each.creator ? [`created by ${each.creator} in goroutine 1\n\t/a/raft.go:3 +0x5`] : []),
    ...(each.server ? [`server: ${JSON.stringify(Object.values(each.server))}`] : []),
    `waited: ${each.waitedMs} ms`,
    ...each.holders.map(({ id, line }) => `lock: taken by goroutine ${id} at /a/${line}`),
    ...(each.partner ? [`channel: last used by goroutine ${each.partner}`] : []),
  ].join("\n");
}

it("reads back any goroutines, whatever else is printed around them", () => {
  const noise = fc.oneof(fc.string(), fc.constantFrom("goroutine 3 has ended", "rax    0xca"));
  fc.assert(
    fc.property(fc.array(goroutine), noise, fc.boolean(), (all, other, isAfterSignal) => {
      const stacks = all.map((each) => printed(each, isAfterSignal));
      expect(parseGoroutines([other, ...stacks, other].join("\n\n"))).toEqual(all);
      // The message of a test is indented.
      expect(parseGoroutines(stacks.join("\n\n").replaceAll(/^/gm, "    "))).toEqual([]);
    }),
    { seed: 1 },
  );
});

it("reads the goroutines before the place at which the output is cut", () => {
  fc.assert(
    fc.property(fc.array(goroutine, { minLength: 1 }), fc.nat(), (all, cut) => {
      const text = all.map((each) => printed(each, false)).join("\n\n");
      const whole = parseGoroutines(text.slice(0, cut % text.length)).slice(0, -1);
      expect(whole).toEqual(all.slice(0, whole.length));
    }),
    { seed: 1 },
  );
});

it("tells the user's frames from those of Go, of dependencies and of the tester", () => {
  const frames = [
    ["net/http.Get", "/go/src/net/http/client.go"],
    ["lab/raft.raftStressLoop", "/lab/raft/zz_raft_stress.go"],
    ["go.uber.org/zap.(*Logger).Panic", "/home/go/pkg/mod/go.uber.org/zap@v1/logger.go"],
    ["lab/internal/log.Cut", "/lab/src/internal/log/log.go"],
    ["lab/raft.Make.gowrap1", "/lab/raft/raft.go"],
    ["lab/raft.(*config).one", "/lab/raft/config.go"],
    ["lab/raft.TestA", "/lab/raft/a_test.go"],
    ["main.main", "_testmain.go"],
    ["lab/raft.TestPartitions2X", "/lab/raft/zz_raft_stress_plan_test.go"],
  ].map(([name, file], line) => ({ name: name!, file: file!, line }));
  const lines = (found: typeof frames | readonly (typeof frames)[0][]) => found.map((f) => f.line);
  expect(innermostText(frames)).toBe("zap.(*Logger).Panic (logger.go:2)");
  expect(lines(moduleFrames(frames))).toEqual([3, 5, 6]);
  expect(lines(ownFrames(frames))).toEqual([3]);
  expect(lines(ownFrames(frames, false))).toEqual([3, 5]);
});

/** Each wait is `ID>HOLDER` for a lock, or `ID` for a channel. */
function waiting(waits: string): readonly Goroutine[] {
  const stacks = waits.split(" ").map((wait) => {
    const [id, holder] = wait.split(">");
    const state = holder ? "sync.Mutex.Lock" : "chan receive";
    const lock = holder ? `lock: taken by goroutine ${holder} at /a/r.go:${holder}0\n` : "";
    return `goroutine ${id} [${state}]:\nlab/r.f${id}()\n\t/a/r.go:${id}\n${lock}`;
  });
  return parseGoroutines(stacks.join("\n"));
}

it.each([
  ["1>2", "a goroutine took a lock at r.go:20, and ended without Unlock"],
  ["1>2 2>2", "r.f2 (r.go:2) waits for a lock that it took at r.go:20"],
  ["1>2 2>3 3", "r.f3 (r.go:3) waits (chan receive) with the lock that it took at r.go:30"],
  [
    "1>3 2>3 3>2",
    "r.f2 (r.go:2) waits for the lock of r.go:30, and r.f3 (r.go:3) waits for the lock of r.go:20",
  ],
])("follows the holders of locks: %s", (waits, expected) => {
  const all = waiting(waits);
  expect(lockDeadlock(all[0]!, all).cause).toBe(`deadlock: ${expected}`);
});

it("follows a sender to the last receiver of its channel, but no receiver to a sender", () => {
  const [sender, receiver] = waiting("1 2") as [Goroutine, Goroutine];
  const all = [
    { ...sender, state: "chan send", partner: 2 },
    { ...receiver, partner: 1 },
  ];
  expect(followWaits(all[0]!, all)).toEqual({ links: all, end: "unknown" });
});
