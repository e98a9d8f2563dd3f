// `init --go` reads the module, and needs no Go toolchain.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readAccepted } from "../../../../runner/src/results/accepted/file.ts";
import { project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

const program = "package main\n\nfunc main() {}\n";

async function init(files: Record<string, string>, directory = ".") {
  const cwd = project({ "go.mod": "module kv\n", ...files });
  const { stdout } = await execute(["init", "--go", directory], { cwd });
  const text = readFileSync(join(cwd, directory, "cluster_test.go"), "utf8");
  const accepted = join(cwd, directory, "raft-stress.accepted.json");
  return { stdout, accepted, program: /"go", "run", "(.*?)"/.exec(text)![1] };
}

it.each([
  [{ "main.go": program, "cmd/node/main.go": program }, ".", "."],
  [{ "kv.go": "package kv\n", "cmd/node/main.go": program }, ".", "./cmd/node"],
  [{ "cmd/cli/main.go": program, "cmd/node/main.go": program }, ".", "./cmd/node"],
  [{ "stress/doc.go": "package stress\n", "cmd/node/main.go": program }, "stress", "../cmd/node"],
  [{ "other/go.mod": "module other\n", "other/main.go": program }, ".", "."],
])("finds the program among %j", async (files, directory, expected) => {
  expect((await init(files, directory)).program).toBe(expected);
});

it("accepts the known bugs of the library, and keeps the user's entries", async () => {
  const own = { test: "TestMine", cause: "it fails", reason: "later" };
  const { stdout, accepted } = await init({
    "go.mod": "module kv\n\nrequire github.com/hashicorp/raft v1.7.3\n",
    "raft-stress.accepted.json": JSON.stringify({ version: 1, failures: [own] }),
  });
  expect(stdout).toContain("Accepted 9 known bugs of hashicorp/raft");
  expect(readAccepted(accepted)).toContainEqual(own);
  expect(readAccepted(accepted).map(({ knownBug }) => knownBug)).toContain(
    "hashicorp-raft-torn-vote",
  );
});

it.each(["github.com/hashicorp/raft v1.9.0", "github.com/hashicorp/raft-boltdb v1.0.0"])(
  "accepts nothing for %s",
  async (required) => {
    const { accepted } = await init({ "go.mod": `module kv\n\nrequire ${required}\n` });
    expect(existsSync(accepted)).toBe(false);
  },
);
