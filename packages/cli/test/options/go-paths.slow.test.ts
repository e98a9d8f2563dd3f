import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { impliedGo } from "../../../go/src/subject/go-paths.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { start } from "../support/command.ts";

const test = (name: string) => `package p\n\nfunc ${name}(t *testing.T) {}\n`;
const root = newDirectory();
const files = {
  "module/go.mod": "",
  "module/a/a_test.go": test("TestGet"),
  "module/b/b_test.go": test("TestPut"),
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

it("suggests the list of the named packages for an unknown test", async () => {
  const { stderr } = await start(["list", "./a", "./b", "Unknown"], { cwd });
  expect(stderr).toContain(" list --go ./a ./b' prints all tests");
});
