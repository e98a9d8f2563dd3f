import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { StateImage } from "../../src/raft/observer/image.ts";
import { layoutSource } from "../../src/raft/observer/layout.ts";
import { TestReports } from "../../src/raft/observer/test-reports.ts";

function withoutPatchedLibrary(source: string): string {
  const text = source
    .replace(/^package raft/m, "package main")
    .replaceAll(/\w+\.(?=RaftStress)/g, "");
  return text.replaceAll(/^(?:\t|import )"(\w+)"$/gm, (line, name) =>
    text.includes(`${name}.`) ? line : "",
  );
}

function reportsOfFixture(...args: string[]) {
  const cwd = mkdtempSync(join(tmpdir(), "nodes-"));
  cpSync(join(import.meta.dirname, "../fixtures/observed-nodes"), cwd, { recursive: true });
  const add = (name: string, text: string) =>
    writeFileSync(join(cwd, name), withoutPatchedLibrary(text));
  const observer = join(import.meta.dirname, "../../runtime/rafts/own");
  // The test runs on any system.
  for (const name of readdirSync(observer))
    add(name.replace("_linux", ""), readFileSync(join(observer, name), "utf8"));
  const paths = {
    CurrentTerm: [["term"]],
    VotedFor: [["vote"]],
    Role: [["role"]],
    Log: [["log"]],
    EntryTerm: [["term"]],
  };
  add("layout.go", layoutSource({ root: "Node", paths, guesses: {}, roles: {}, constants: {} }));
  add("go.mod", "module nodes\n\ngo 1.21\n");
  const env = { ...process.env, RAFT_STRESS_STATE: "3" };
  const output = execFileSync("go", ["run", ".", ...args], {
    cwd,
    env,
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const reports = new TestReports();
  for (const line of output.trim().split("\n")) reports.take(Buffer.from(line), 0, 0);
  return reports.states.all;
}

it.runIf(has("go"))("reports and settles each node of a process by itself", () => {
  const lines = reportsOfFixture().flatMap((report) => {
    if (report.kind === "formed") return [];
    if (report.kind !== "write") return `S${report.server} ${report.kind}`;
    const change = report.assignsVote ? `vote ${report.vote}` : `term ${report.term}`;
    return `S${report.server} ${change}`;
  });
  expect(lines).toEqual([
    ...["S0 process", "S0 term 0", "S1 process", "S1 term 0", "S0 settled", "S1 settled"],
    ...["S0 term 5", "S1 term 7", "S1 vote 0", "S1 settled", "S0 vote 1", "S0 settled"],
    ...["S0 term 8", "S0 term 9", "S0 settled"],
  ]);
});

it.runIf(has("go"))("follows random changes of a log", () => {
  const writes = reportsOfFixture("log").filter((report) => report.kind === "write");
  const image = new StateImage();
  for (const write of writes) {
    image.apply(write);
    const checksum = image.elements.reduce((sum, { term }, i) => sum + term * (i + 1), 0);
    expect(checksum).toBe(write.term);
  }
  expect(writes.length).toBeGreaterThan(1000);
});
