import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { firstError } from "../../engine/src/build/go-tool.ts";
import { startDateMs } from "../../engine/src/build/start-date.ts";
import { isTesterFile } from "../../go-output/src/tester-files.ts";

it.each([
  ["src/raft/config.go", true],
  ["src/raft/persister.go", true],
  ["src/raft/test_test.go", true],
  ["src/raft1/server.go", true],
  ["src/raft1/proxy.go", true],
  ["src/kvraft1/test.go", true],
  ["src/kvraft1/rsm/server.go", true],
  ["src/tester1/group.go", true],
  ["src/tester1/sockrpc/rpcsrv.go", true],
  ["C:\\src\\labrpc\\labrpc.go", true],
  ["src/raft/server.go", false],
  ["src/raft/util.go", false],
  ["src/kvraft/server.go", false],
  ["src/kvraft1/server.go", false],
  ["/home/tester/raft/raft.go", false],
])("%s belongs to the tester: %s", (path, expected) => {
  expect(isTesterFile(path)).toBe(expected);
});

it("starts the clock after the certificates of a package, unless they are not valid yet", () => {
  const root = fileURLToPath(new URL("fixtures/machine", import.meta.url));
  const start = (sources: string, folder: string, today: string) =>
    new Date(startDateMs(`import "crypto/tls"\n${sources}`, folder, Date.parse(today)))
      .toISOString()
      .slice(0, 10);
  expect(start("", root, "2031-01-01")).toBe("2030-05-02");
  expect(start("", root, "2029-01-01")).toBe("2027-01-01");
  const inSource = readFileSync(`${root}/testdata/from-2030.pem`, "utf8");
  const withoutFiles = `${root}/testdata/deeper`;
  expect(start(inSource, withoutFiles, "2035-01-01")).toBe("2030-05-02");
  expect(start(inSource.replace("MI", "XX"), withoutFiles, "2035-01-01")).toBe("2027-01-01");
});

it.each([
  ["/cache/raft stress/work-Ab3xYz/12-raft.go:3:1: undefined: x", "raft.go:3:1: undefined: x"],
  ["C:\\cache\\work-Ab3xYz\\0-raft.go:3:1: undefined: x", "raft.go:3:1: undefined: x"],
  ["labs/2-raft/raft.go:3:1: undefined: x", "labs/2-raft/raft.go:3:1: undefined: x"],
])("names the user's file and not its temporary copy in %s", (line, expected) => {
  expect(firstError(`# example/raft\n${line}\ntoo many errors`)).toBe(expected);
});
