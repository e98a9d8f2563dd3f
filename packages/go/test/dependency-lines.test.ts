import { expect, it } from "vitest";
import { anyCause } from "../../go-output/src/any-cause.ts";
import { isUsersLine, qualifiedLineOf } from "../../go-output/src/frames.ts";
import { judgeFailure } from "../../go-output/src/outcome.ts";
import { flat } from "../../results/test/flat-failure.ts";
import { injectedStall } from "../src/verdict/index.ts";
import { withPlace } from "../src/verdict/stopped.ts";

const cached = "/home/u/go/pkg/mod/github.com/hashicorp/raft@v1.7.1/raft.go";

it.each([
  [cached, "hashicorp/raft@v1.7.1/raft.go:9"],
  ["/src/app/vendor/go.etcd.io/raft/v3/raft.go", "vendor/go.etcd.io/raft/v3/raft.go:9"],
  ["/usr/local/go/src/net/http/server.go", "net/http/server.go:9"],
  ["/home/u/lab/src/raft/raft.go", "raft.go:9"],
])("names the line of %s", (file, line) => {
  expect(qualifiedLineOf({ file, line: 9 })).toBe(line);
  expect(isUsersLine({ file, line: 9 })).toBe(line === "raft.go:9");
});

it("marks a stall in a dependency, and names the user's calls", () => {
  const line = { file: cached, line: 9, phase: "before" } as const;
  const stack = [line, { ...line, file: "/app/main.go" }];
  expect(injectedStall({ ...line, switchNumber: 1, atMs: 0, delayMs: 1, stack })).toMatchObject({
    isInLibrary: true,
    callers: ["/app/main.go:9"],
  });
});

it.each([
  ["the stack of testify", "", "\n        Error Trace:\t/a/a_test.go:5\n        Error: \twrong"],
  [
    "the failing call",
    "raft-stress: TestA calls t.Errorf (messages so far: 1):\n" +
      "x.io/check.Less(...)\n\t/go/pkg/mod/x.io/check@v1.0.0/compare.go:3\n" +
      "a.TestA(...)\n\t/a/a_test.go:5\n",
    "wrong",
  ],
])("places an assertion at the user's line, by %s", (_, call, text) => {
  expect(anyCause(`${call}--- FAIL: TestA (0.00s)\n    compare.go:3: ${text}\n`)).toMatchObject({
    cause: "a_test.go:5: wrong",
    formerly: [{ cause: "compare.go:3: wrong", id: { location: "compare.go:3" } }],
  });
});

function panicIn(file: string) {
  const output =
    "panic: no log\n\ngoroutine 7 [running]:\n" +
    `example.org/raft.(*Raft).run(0x1)\n\t${file}:123 +0x1d\n` +
    `example.org/other.Start()\n\t${cached}:7 +0x1d\n`;
  const context = { test: "TestA", limit: "1m", causeIn: anyCause, isGo: true };
  return judgeFailure(2, output, context).failure!;
}

it("shows the module of a panic in a dependency, and keeps its identity", () => {
  const [foreign, own] = [panicIn(cached), panicIn("/app/raft.go")];
  expect(flat(foreign)).toMatchObject({
    headline: own.reason.replace("raft.go:123", "hashicorp/raft@v1.7.1/raft.go:123"),
    dependencyLines: ["raft.go:123"],
    id: own.id,
    cause: own.cause,
  });
  expect(own.reason).toContain("panic: no log in raft.(*Raft).run (raft.go:123)");
  expect(own.findings.dependencyLines).toBeUndefined();
});

const stack =
  "goroutine 1 [syscall]:\nos.Pipe()\n\t/go/src/os/pipe.go:3 +0x1\n" +
  "gopkg.in/db%2ev3.(*DB[...]).Open.func1()\n\t/go/pkg/mod/gopkg.in/db.v3@v3.0.1/db.go:9 +0x1\n" +
  "example.org/app.init.0()\n\t/app/app.go:5 +0x1\n";

it.each([
  { source: "report", report: `waits\n${stack}`, output: "" },
  { source: "output", report: "waits", output: stack },
])("a fallback names its package and line, from a stack in the $source", ({ report, output }) => {
  expect(withPlace(report, output)).toBe("waits (db.go:9 in gopkg.in/db.v3, called from app.go:5)");
});
