// What reports and `logs` show of a Raft that has an adapter, or entries that are not commands.
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { type Line, runToAsk } from "../support/ask.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const example = (name: string) => readFileSync(fileOf(`examples/existing/${name}.ts`), "utf8");

/** The example, whose leaders append a no-op, with RPCs and an object that has two names. */
const adapted = (node = example("node")) =>
  project({
    "node.ts": node,
    "store.ts": example("store"),
    "adapter.ts": example("raft").replace(
      "send: adapter.send",
      "send: (to, message) => void adapter.call(to, message).catch(() => {})",
    ),
    "raft.mjs": `import { makeRaft as make } from "./adapter.ts";
      class Member { data = { heartbeats: 0, description: "too long for one cell of the table" }; }
      export function makeRaft(env) {
        const { data } = new Member();
        setInterval(() => data.heartbeats++, 100);
        return make(env);
      }`,
  });

describe("a Raft with an adapter", () => {
  let asked: Awaited<ReturnType<typeof runToAsk>>;
  let whole: Awaited<ReturnType<typeof asked.record>>;
  beforeAll(async () => {
    asked = await runToAsk(adapted(), "TestRPCBytes2B");
    whole = await asked.record();
  });

  it("has its own messages, with all scalar fields", () => {
    const sent = whole.lines({ topics: ["SEND"] }).filter((it) => /AppendEntries/.test(it));
    expect(sent.join()).toContain("…");
    for (const line of sent) {
      expect(line).toMatch(/\) \{type:"append_request" .*prevIndex:\d+ prevTerm:\d+/);
      expect(line).toMatch(/commit\w*:\d+/i);
    }
  });

  it("has the fields of an object once in the table, and under each name in JSON", () => {
    const table = whole.lines({ state: "end" }).join("\n");
    expect(table.match(/data\.heartbeats/g)).toHaveLength(1);
    expect(table).toMatch(/^makeRaft\S*\.data equals Member\.data$/m);
    const { fields } = whole.ask<Line>({ state: "end" })[0]!;
    expect(Object.keys(fields).filter((name) => name.endsWith(".data"))).toHaveLength(2);
  });

  it("delivers and applies at the indexes of its log", () => {
    const lines = whole.ask<Line>({ topics: ["CMIT"] }).map(({ text }) => text);
    expect(lines.slice(0, 2)).toEqual([
      "delivers index 2 (command 1)",
      "applied 99 at index 2 (command 1)",
    ]);
  });

  it("violates an invariant at an index of its log", async () => {
    const cwd = adapted(
      example("node").replace(
        "apply(index, entry.command)",
        'apply(index, this.role === "leader" ? entry.command : "other")',
      ),
    );
    const args = ["--raft", "raft.mjs", "TestBasicAgree2B", "-n1", "--seed=1", "--no-report"];
    const { stdout } = await execute(args, { cwd });
    expect(stdout).toMatch(/applied 100 at index 2 \(command 1\), but S\d applied "other"/);
    expect(stdout).toContain('applied "other" at index 2 (command 1)');
  });
});
