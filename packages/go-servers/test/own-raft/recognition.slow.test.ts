import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { type GoSettings, goSettings } from "../../../engine/src/build/go-tool.ts";
import { type ChangedFile, placeHooks } from "../../../engine/src/build/hooks.ts";
import { hooksProgram } from "../../../go/src/hook-sources.ts";
import type { StateLayout } from "../../../go/src/raft/state-layout.ts";
import { statePairsIn } from "../../../go/src/raft/state-names.ts";
import { readingLines, unusedNameLines } from "../../src/own-raft/advice.ts";

describe.runIf(has("go"))("the state of a hand-written Raft", () => {
  let settings: GoSettings;
  beforeAll(async () => {
    settings = await goSettings(import.meta.dirname);
    await placeHooks(hooksProgram, { folders: [] }, settings);
  });

  async function hooked(code: string, list?: string) {
    const text = `package main; type Entry struct{ Term int }; ${code}`;
    const sources = [{ path: join("/src", "main.go"), text }];
    const folders = [{ name: "main", importPath: "kv", directory: "/src", sources, helpers: [] }];
    const names = Object.fromEntries(statePairsIn(list).map((pair) => [pair.name, pair]));
    const request = { folders, state: { observer: "kv/state", names, hasTrial: true } };
    const [file] = await placeHooks(hooksProgram, request, settings);
    return file as ChangedFile & { state: StateLayout };
  }

  const pathsOf = ({ root, paths }: StateLayout) =>
    [
      root,
      ...(["CurrentTerm", "Role", "Log"] as const).map((name) =>
        paths[name]?.map((it) => it.join(".")),
      ),
    ].join(" ");

  it.each([
    {
      name: "a node, and neither its owner nor its status",
      code: `type Status struct{ Term, Commit int; Role string }; type App struct{ node *Node }
        type Node struct{ term, commit int; role string; last Status }; func (*App) run() {}
        func (n *Node) f() { n.term++; n.commit++; n.role = "leader"; n.last = Status{} }`,
      found: "Node term role ",
    },
    {
      name: "a log behind an interface",
      code: `type Store interface{ Cut() }; type A struct{ entries []Entry }
        type B struct{ log []*Entry }
        func (a *A) Cut() { a.entries = nil }; func (b *B) Cut() { b.log = nil }
        type Node struct{ term int; isLeader bool; store Store }
        func (n *Node) f() { n.term++; n.isLeader = true }`,
      found: "Node term isLeader store.log,store.entries",
    },
    {
      name: "its own log, not that of a mock",
      code: `type Store interface{ Cut() }; type Mock struct{ log []Entry }
        func (m *Mock) Cut() { m.log = nil }
        type Log struct{ entries []Entry; base int }
        type Node struct{ term int; role string; store Store; log Log }
        func (n *Node) f() { n.term++; n.role = ""; n.log.entries = nil }`,
      found: "Node term role log.entries",
    },
    {
      name: "a wrapped term, and a role that only its constants reveal",
      code: `type Duty int; const ( DutyFollower Duty = iota; DutyLeader )
        type counter struct{ mu sync.Mutex; n int }; func (c *counter) add() { c.n++ }
        type Node[T any] struct{ current_term counter; duty Duty; logs []Entry }
        func (n *Node[T]) f() { n.duty = DutyLeader; n.logs = nil }`,
      found: "Node current_term.n duty logs",
    },
    {
      name: "a type for each role",
      code: `type Role interface{ run() }; type leaderRole struct{}; func (leaderRole) run() {}
        type Node struct{ term atomic.Int64; role Role; pendingEntries []Entry; vote string }
        func (n *Node) f() { n.term.Add(1); n.role = nil; n.pendingEntries = nil; n.vote = "" }`,
      found: "Node term role ",
    },
  ])("is found in $name", async ({ code, found }) => {
    expect(pathsOf((await hooked(code)).state)).toBe(found);
  });

  it("is not found in other programs", async () => {
    const code = `type Query struct{ term, state string }; func (q *Query) f() { q.state = "" }`;
    expect(await hooked(code)).toBeUndefined();
  });

  const unusual = `type Mode int; const ( Backup Mode = iota; Electing; Primary )
    type Record struct{ Epoch int }
    type Replica struct{ epoch, backed, decided int; mode Mode; journal []Record }
    func (r *Replica) f() { r.epoch++; r.backed++; r.decided++; r.mode++; r.journal = nil }`;

  it("is found with the option that the warning prints", async () => {
    const guessed = await hooked(unusual);
    const { Role, Log } = guessed.state.candidates![0]!.parts;
    expect(Role).toMatchObject([{ isGuess: true, roles: { 1: "candidate", 2: "leader" } }]);
    expect(Log).toMatchObject([{ isGuess: true, paths: { EntryTerm: [["Epoch"]] } }]);
    const option = readingLines(undefined, [{ stateLayout: guessed.state }], undefined)
      .at(-1)!
      .split(" ")
      .at(-1);
    const { state } = await hooked(unusual, option);
    expect(pathsOf(state)).toBe("Replica epoch mode journal");
    expect(state.roles).toEqual({ 1: "candidate", 2: "leader" });
    expect(unusedNameLines([{ stateLayout: state }], option)).toEqual([]);
  });

  it("gets no advice about names if no field could be what is missing", async () => {
    const { state } = await hooked(`type Node struct{ term, commit, n int; role string }
      func (n *Node) f() { n.term++; n.commit++; n.n++; n.role = "" }`);
    const gaps = { vote: "it is missing", log: "it is missing" };
    const reading = { root: "Node", fields: {}, gaps, suspects: ["VotedFor", "Log"] as const };
    expect(readingLines(reading, [{ stateLayout: state }], undefined).join()).not.toContain("--go");
  });

  it("warns of a name that does not exist", async () => {
    const { state } = await hooked(unusual, "CurrentTerm=epoc");
    expect(unusedNameLines([{ stateLayout: state }], "CurrentTerm=epoc")).toEqual([
      expect.stringMatching(/matches nothing: Replica has no such epoc; expected an integer/),
    ]);
  });

  it.each([
    ["n.vote = id", "n.vote = id; W1"],
    ["n.vote = 0", "n.vote = 0; W0"],
    ["n.log[id].Term = 1", "n.log[id].Term = 1; W2"],
    ["copy(n.log[1:], nil)", "copy(n.log[1:], nil); W2"],
    ["json.Unmarshal(nil, n)", "json.Unmarshal(nil, n); W2"],
    ["return read(&n.term)", "defer W0; return read(&n.term)"],
    ["if read(&n.term) {}", "if read(&n.term) { W0;} else { W0 }"],
    ["if read(&n.term) {} else if id > 0 {}", "if read(&n.term) { W0;} else { W0; if id > 0 {} }"],
    ["for ; id > 0; n.term++ {}", "for ; id > 0; n.term++ { W0;}; W0"],
    ["select { case n.term = <-c: }", "select { case n.term = <-c: W0; }"],
    ["n = &Node{vote: 1}", "n = raftStressState.Made(&Node{vote: 1}).(*Node)"],
    ["panic(&n.term)", "panic(&n.term)"],
    ["id = atomic.LoadInt64(&n.term)", "id = atomic.LoadInt64(&n.term)"],
  ])("is read after %s", async (statement, expected) => {
    const { text } = await hooked(`type Node struct{ term, vote int; role string; log []Entry }
      func (n *Node) reset() { n.term++; n.vote++; n.role = ""; n.log = nil }
      func f(n *Node, id int) any {\n${statement}\n}`);
    const line = text.split("\n").at(-2)!;
    expect(line.replaceAll(/raftStressState\.Wrote\(4, (\d)\)/g, "W$1")).toBe(expected);
  });
});
