import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parseGoroutines } from "../src/goroutines.ts";
import { awaitedSites, hangSites } from "../src/hang.ts";

const directory = mkdtempSync(join(tmpdir(), "hang-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** Goroutine N waits at line N, in the function fN. */
function stack(id: number, state: string, more = "", file = "/m/m.go", waitedMs = 60_000) {
  const call = `m.f${id}()\n\t${file}:${id}`;
  return `goroutine ${id} [${state}]:\n${call}\n${more}\nwaited: ${waitedMs} ms\n\n`;
}

const startedBy = (id: number, name = `m.f${id}`) => `created by ${name} in goroutine ${id}`;

function sitesOf(...stacks: string[]) {
  const all = parseGoroutines(stacks.map((it) => it.replace(/\n\nwaited/, "\nwaited")).join(""));
  return hangSites(all[0], all, 6000).map(
    ({ role, place, wait }) => `${role} ${place.replace(/.*:/, "")}${wait ? `: ${wait}` : ""}`,
  );
}

it("follows a test through a child, a channel and a lock, and leaves out idle goroutines", () => {
  expect(
    sitesOf(
      stack(1, "sync.WaitGroup.Wait"),
      stack(2, "chan receive", `${startedBy(1)}\nchannel: last used by goroutine 3`),
      stack(3, "sync.Mutex.Lock", "lock: taken by goroutine 4 at /m/m.go:9"),
      stack(4, "chan send", "channel: last used by goroutine 2"),
      stack(5, "chan receive", startedBy(1, "m.setUp")),
    ),
  ).toEqual([
    "waits 2: started by a waiting goroutine; chan receive for 60.0 s",
    "waits 3: last used the awaited channel; sync.Mutex.Lock for 60.0 s",
    "waits 4: has held the lock since m.go:9; chan send for 60.0 s",
  ]);
});

it("follows an applier through a channel and a future of hashicorp/raft back to itself", () => {
  const library = (name: string) =>
    `github.com/hashicorp/raft.${name}()\n\t/go/pkg/mod/raft@v1/a.go:1`;
  const applier = stack(
    1,
    "chan send",
    `${library("(*Raft).runFSM")}\nchannel: last used by goroutine 2`,
  );
  const waiter = stack(2, "select", "channel: last used by goroutine 3").replace(
    "m.f2",
    `${library("(*deferError).Error")}\nm.f2`,
  );
  const all = parseGoroutines(applier + waiter + stack(3, "select", startedBy(9)));
  expect(awaitedSites({ goroutine: all[0]!, all }).map(({ wait }) => wait)).toEqual([
    "last used the awaited channel; select for 60.0 s; this closes a cycle",
  ]);
});

it("lists idle goroutines last if the test's wait leads nowhere", () => {
  expect(sitesOf(stack(1, "select"), stack(2, "select"), stack(3, "chan send"))).toEqual([
    "waits 3: chan send for 60.0 s",
    "waits 2: select for 60.0 s",
  ]);
});

it("names the outermost loop of a goroutine that keeps polling", () => {
  const file = join(directory, "m.go");
  const lines = ["func f() {", "\tfor !done {", "\t\tfor range 2 {", "\t\t\ttime.Sleep(1)"];
  writeFileSync(file, lines.join("\n"));
  expect(sitesOf(stack(1, "chan receive"), stack(4, "sleep", startedBy(1), file, 5))).toEqual([
    "waits 4: started by a waiting goroutine; sleep",
    "loop 2",
  ]);
});

it("lists no line of a lab's tester", () => {
  const tester = stack(2, "chan send", "", "/lab/labrpc/labrpc.go");
  expect(sitesOf(stack(1, "select"), tester, stack(3, "select", "", "/lab/config.go"))).toEqual([]);
});
