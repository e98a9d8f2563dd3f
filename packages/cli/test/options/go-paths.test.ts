import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { impliedGo } from "../../src/options/go-paths.ts";
import { defaultOptions } from "../../src/options/scopes.ts";
import type { SessionRequest } from "../../src/running/request.ts";
import { withUntestedGo } from "../../src/subjects/choose.ts";
import { newDirectory, start } from "../support/command.ts";

const test = (name: string) => `package p\n\nfunc ${name}(t *testing.T) {}\n`;
const root = newDirectory();
const files = {
  "module/go.mod": "",
  "module/a/a_test.go": test("TestGet"),
  "module/b/b_test.go": test("TestPut"),
  "module/cmd/main.go": "",
  "lab/src/go.mod": "",
  "lab/src/raft/raft.go": "",
  "lab/src/raft/raft_test.go": test("TestElection2A"),
  "lab/src/kv/kv_test.go": test("TestBasic3A"),
  "work/go.work": "",
  "work/a/go.mod": "",
  "work/a/a_test.go": test("TestGet"),
  "work/b/go.mod": "",
  "work/b/b_test.go": test("TestPut"),
  "untested/go.mod": "",
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
}
const cwd = join(root, "module");

it.each(["./...", "./a", "a/", "a/...", ".", "./missing", "example.org/m/a"])(
  "reads %s as --go",
  (go) => expect(impliedGo(["Get", go, "./b"], cwd)).toEqual({ go, others: ["Get", "./b"] }),
);

it.each(["a", "...", ".*", "a/b|2A", "./raft.ts", "out/1.log", "TestGet/empty"])(
  "leaves %s to select tests",
  (word) => expect(impliedGo([word], cwd)).toBeUndefined(),
);

it("leaves a dot alone outside Go code, and a path next to another subject", async () => {
  expect(impliedGo(["."], root)).toBeUndefined();
  const env = { RAFT_STRESS_EXEC: "node {test}" };
  expect((await start(["./a", "--dry-run"], { cwd, env })).stdout).toMatch(/\n\.\/a$/);
});

it.each([
  ["module", [], "./..."],
  ["module", ["2A"], "./..."],
  ["module", ["Put"], "b Put"],
  ["module", ["b"], "b"],
  ["module", ["TestGet", "TestPut"], "./... TestGet TestPut"],
  ["module/cmd", [], "../..."],
  ["lab", ["3A"], "src/raft 3A"],
  ["lab", ["TestBasic3A"], "src/kv TestBasic3A"],
  ["work", [], "a ./b"],
  ["untested", [], undefined],
])("in %s with %j, suggests --go %s", async (path, patterns, expected) => {
  const request = { patterns, options: defaultOptions, directory: join(root, path) };
  const { untestedGo } = await withUntestedGo<SessionRequest>(request);
  expect(untestedGo!.command?.split(" --go ")[1]).toBe(expected);
});

it("suggests the list of the named packages for an unknown test", async () => {
  const { stderr } = await start(["list", "./a", "./b", "Unknown"], { cwd });
  expect(stderr).toContain(" list --go ./a ./b' prints all tests");
});
