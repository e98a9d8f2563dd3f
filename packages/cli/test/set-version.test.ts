import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execaNode } from "execa";
import { expect, it } from "vitest";
import { newDirectory } from "../../system/test/support/project.ts";
import { fileOf } from "./support/rafts.ts";

it("sets the version of our packages, and of no others", async () => {
  const cwd = newDirectory();
  for (const file of ["package.json", "packages/go-labs/package.json", "pnpm-lock.yaml"])
    cpSync(fileOf(file), join(cwd, file));
  writeFileSync(join(cwd, "CHANGELOG.md"), "## Unreleased\n");
  const read = (file: string) => readFileSync(join(cwd, file), "utf8");
  const set = (version: string) =>
    execaNode(fileOf("scripts/set-version.mjs"), [version], { cwd, reject: false });
  const before = JSON.parse(read("packages/go-labs/package.json"));

  expect((await set("77")).stderr).toContain("expected a version such as 1.3.0, got '77'");
  expect((await set("77.0.0")).exitCode).toBe(0);
  expect((await set("78.0.0")).stderr).toContain("no section '## Unreleased'");

  expect(JSON.parse(read("package.json")).version).toBe("77.0.0");
  expect(JSON.parse(read("packages/go-labs/package.json"))).toMatchObject({
    version: "77.0.0",
    devDependencies: {
      piscina: before.devDependencies.piscina,
      "@raft-stress/engine": "77.0.0",
      "@raft-stress/results": "77.0.0",
    },
  });
  const lock = read("pnpm-lock.yaml");
  expect(lock.match(/77\.0\.0/g)).toHaveLength(lock.match(/version: link:/g)!.length);
  expect(read("CHANGELOG.md")).toBe("## 77.0.0\n");
});
