import { describe, expect, it } from "vitest";
import type { StateReading } from "../../../go/src/raft/observer/confirmation.ts";
import type { StateGaps } from "../../../go/src/raft/state-invariants.ts";
import { type Figure2Part, figure2Parts } from "../../../go/src/raft/state-layout.ts";
import { formed, WrittenStates } from "../../../go/test/support/written-states.ts";
import { choiceText, chooseFields } from "../../src/own-raft/candidates.ts";

describe("the choice of fields", () => {
  const field = { paths: {}, roles: null, constants: null, isGuess: true };
  const two = [field, field];
  const parts = { CurrentTerm: two, VotedFor: two, Role: two, CommitIndex: two, Log: two };
  const nodes = ["A", "B"].map((root) => ({ root, parts }));
  const read = (gaps: StateGaps, ...suspects: Figure2Part[]): StateReading => ({
    root: "",
    fields: {},
    gaps,
    suspects,
  });

  async function choose(first: StateReading | undefined, others: Record<string, StateReading>) {
    const tried: string[] = [];
    const { choice } = await chooseFields(nodes, first, async (each) => {
      tried.push(choiceText(each));
      return others[choiceText(each)] ?? first;
    });
    return { tried, choice };
  }

  it("costs no run if the first candidates are right", async () => {
    expect(await choose(read({}), {})).toEqual({ tried: [] });
  });

  it("goes on to another struct, and then to its other fields", async () => {
    const others = { 100000: read({ log: "no" }, "Log"), 100001: read({}) };
    expect((await choose(undefined, others)).choice).toEqual({ node: 1, Log: 1 });
  });

  it("keeps the first candidates if no others are better", async () => {
    const first = read({ log: "no" }, "Log", "CommitIndex");
    expect(await choose(first, {})).toEqual({ tried: ["000001", "000010", "000011"] });
  });
});

describe("a guessed field", () => {
  function suspectsIn(run: WrittenStates) {
    for (const part of figure2Parts) run.reports.guessed.add(part);
    return run.reading().suspects;
  }

  it("is kept in a Raft that wins elections without votes", () => {
    const run = formed().update(0, { log: [1, 1] });
    for (const term of [2, 3]) run.campaign(2, term).update(2, { role: "leader" });
    expect(suspectsIn(run)).toEqual([]);
  });

  it("is no term if it rises only with the entries of a new leader", () => {
    const run = new WrittenStates();
    for (const leader of [0, 1]) {
      run.update(leader, { role: "candidate" }).update(leader, { role: "leader" });
      for (const server of [0, 1, 2]) run.update(server, { term: leader + 1 });
      run.update(leader, { role: "follower" });
    }
    expect(suspectsIn(run)).toContain("CurrentTerm");
  });

  it("is no role if all servers of a term have it", () => {
    const run = formed().update(1, { role: "leader" }).update(2, { role: "leader" });
    expect(suspectsIn(run)).toContain("Role");
  });

  it("is no commit index if it rises before the entries are copied", () => {
    const run = new WrittenStates().elect(0, 1, 1).update(2, { term: 1 });
    for (const server of [0, 1, 2]) run.update(server, { log: [1], commit: 1 });
    expect(run.reading().suspects).toEqual([]);
    expect(suspectsIn(run)).toContain("CommitIndex");
  });

  it("is no log if it has only committed entries", () => {
    const run = new WrittenStates().elect(0, 1, 1).update(2, { term: 1 });
    for (const server of [1, 2, 0]) run.update(server, { log: [1], commit: 1 });
    expect(suspectsIn(run)).toEqual(["Log"]);
  });
});
