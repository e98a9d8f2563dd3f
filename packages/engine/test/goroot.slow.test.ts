import { realpathSync } from "node:fs";
import { join } from "node:path";
import { execa, execaNode } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { moduleWith, read } from "./support/copies.ts";

const script = join(import.meta.dirname, "../scripts/goroot.mjs");

it("replaces no directory of the user with a GOROOT", async () => {
  const directory = moduleWith("notes");
  const { exitCode } = await execaNode(script, [directory], { reject: false });
  expect([exitCode, read(directory, "notes")]).toEqual([2, "notes"]);
});

it.runIf(has("go", "linux"))("prepares a GOROOT that needs no overlay", async () => {
  const root = join(moduleWith(), "../go");
  const { stdout } = await execaNode(script, [root]);
  const variables = stdout.split("\n").at(-1);
  await execa("sh", ["-c", `${variables} go build syscall`], { cwd: root });
  const source = join(import.meta.dirname, "../runtime/library/runtime/orders.go");
  expect(realpathSync(join(root, "src/runtime/zz_raft_stress_orders.go"))).toBe(source);
});
