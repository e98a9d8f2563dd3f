import { wholeRun } from "@raft-stress/harness/timeline";
import { expect, it } from "vitest";
import { CodeTimeline } from "../src/recorder/code-timeline.ts";

const lock = { name: "sync.(*Mutex).Lock", file: "/go/src/sync/mutex.go", line: 46 };
const own = { name: "app.save", file: "/app/save.go", line: 7 };
const dependency = {
  name: "example.com/pool.Get",
  file: "/cache/pkg/mod/example.com/pool@v1.0.0/pool.go",
  line: 30,
};

it.each([
  { callers: [lock, own], where: "" },
  { callers: [lock, own, dependency], where: "" },
  { callers: [lock, dependency, own], where: ", in pool.Get (pool.go:30)" },
])("names a dependency only if a goroutine is delayed inside it: %#", ({ callers, where }) => {
  const actors = { actorOf: () => ({ server: -1 }), holderOf: () => -1, onNode() {} };
  const timeline = new CodeTimeline(wholeRun, actors);
  const origin = { position: 0, event: 1, atMs: 0, process: 0, goroutine: 1, server: null };
  timeline.take({ ...origin, kind: "+delay", delayNs: 5_000_000, callers });
  expect(timeline.result().entries.map(({ content }) => content)).toEqual([
    `raft-stress delays this goroutine by 5ms${where}`,
  ]);
});
