import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { layoutSource } from "../../src/raft/observer/layout.ts";
import type { SentReport } from "../../src/raft/observer/reports.ts";

function withoutPatchedLibrary(source: string): string {
  const text = source
    .replace(/^package raft/m, "package main")
    .replaceAll(/\w+\.(?=RaftStress)/g, "");
  return text.replaceAll(/^(?:\t|import )"(\w+)"$/gm, (line, name) =>
    text.includes(`${name}.`) ? line : "",
  );
}

function reportsOfFixture(): readonly SentReport[] {
  const cwd = mkdtempSync(join(tmpdir(), "nodes-"));
  cpSync(join(import.meta.dirname, "../fixtures/observed-nodes"), cwd, { recursive: true });
  const add = (name: string, text: string) =>
    writeFileSync(join(cwd, name), withoutPatchedLibrary(text));
  const observer = join(import.meta.dirname, "../../runtime/rafts/own");
  // The test runs on any system.
  for (const name of readdirSync(observer))
    add(name.replace("_linux", ""), readFileSync(join(observer, name), "utf8"));
  const paths = { CurrentTerm: [["term"]], VotedFor: [["vote"]], Role: [["role"]] };
  add("layout.go", layoutSource({ root: "Node", paths, guesses: {}, roles: {}, constants: {} }));
  add("go.mod", "module nodes\n\ngo 1.21\n");
  const env = { ...process.env, RAFT_STRESS_STATE: "3" };
  const output = execFileSync("go", ["run", "."], { cwd, env, encoding: "utf8" });
  return output
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line.split("\t")[1]!)[1])
    .filter(({ kind }) => kind !== "id");
}

it.runIf(has("go"))("reports and settles each node of a process by itself", { tags: "ci" }, () => {
  const lines = reportsOfFixture().flatMap((report) => {
    if (report.kind === "field" || report.kind === "formed") return [];
    if (report.kind !== "write") return `S${report.server} ${report.kind}`;
    const change = report.assignsVote ? `vote ${report.vote}` : `term ${report.term}`;
    return `S${report.server} ${change}`;
  });
  expect(lines).toEqual([
    ...["S0 process", "S0 term 0", "S1 process", "S1 term 0", "S0 settled", "S1 settled"],
    ...["S0 term 5", "S1 term 7", "S1 vote 0", "S1 settled", "S0 vote 1", "S0 settled"],
  ]);
});
