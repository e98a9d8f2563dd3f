// --coverage lists exactly the code of the user that no run has executed.
import { describe, expect, it } from "vitest";
import { project } from "../../../../../system/test/support/project.ts";
import { execute } from "../../../support/in-process.ts";

const raft = `import { makeRaft as builtIn } from "@raft-stress/raft";
import type { RaftEnv } from "@raft-stress/raft/api";

export function makeRaft(env: RaftEnv) {
  const raft = builtIn(env);
  let latestTerm = 0;
  const AppendEntries = (args: any) => {
    if (args.term < latestTerm) {
      env.log("OLD", "an old leader");
    } else {
      latestTerm = args.term;
    }
    if (args.entries === undefined) throw new Error("no entries");
    return (raft.handlers as any).AppendEntries(args);
  };
  const reset = () => {
    latestTerm = 0;
  };
  const kill = () => (env.me > 99 ? reset() : raft.kill());
  return { ...whole(raft), kill, handlers: { ...raft.handlers, AppendEntries } };
}

function whole(raft: any) {
  return {
    start: (command: unknown) => raft.start(command),
    getState: () => raft.getState(),
    snapshot: (index: number, bytes: Uint8Array) => raft.snapshot(index, bytes),
  };
}

export const version = 1;
`;

describe("--coverage", () => {
  it("lists the code that no run has executed, with a test that executes it", async () => {
    const cwd = project({ "raft.ts": raft });
    const args = ["TestInitialElection2A", "-n", "3", "-p", "2", "--raft", "raft.ts", "--coverage"];
    const { stdout } = await execute(args, { cwd });
    const end = stdout.indexOf("\n\n3 runs in");
    const places = stdout.slice(stdout.indexOf("Code that no run"), end).split("\n").slice(1);
    expect(places[0]).toMatch(/^ {2}raft\.ts:8-10, in AppendEntries; Test\w+2X executes it$/);
    expect(places[1]).toBe("    if (args.term < latestTerm) {");
    expect(places.slice(2)).toEqual([
      "  raft.ts:13, in AppendEntries",
      '    if (args.entries === undefined) throw new Error("no entries");',
      "  raft.ts:19, in kill",
      "    const kill = () => (env.me > 99 ? reset() : raft.kill());",
      "  raft.ts:27, never called; TestRandomWeather2X executes it",
      "    snapshot: (index: number, bytes: Uint8Array) => raft.snapshot(index, bytes),",
      "  raft.ts:16-18, never called",
      "    const reset = () => {",
      "  raft.ts:25, never called; TestRandomWeather2X executes it",
      "    start: (command: unknown) => raft.start(command),",
    ]);
  });

  it("is rejected for the built-in Raft", async () => {
    const { stderr, exitCode } = await execute(["2A", "--coverage"]);
    expect(exitCode).toBe(2);
    expect(stderr).toBe(
      "raft-stress: --coverage needs --raft or --kv, and cannot be used with serve",
    );
  });
});
