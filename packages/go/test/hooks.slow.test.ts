import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { type GoSettings, goSettings } from "../../engine/src/build/go-tool.ts";
import { type HookedPackage, placeHooks } from "../../engine/src/build/hooks.ts";
import { hooksProgram } from "../src/hook-sources.ts";
import type { StepSite } from "../src/recorder/records.ts";

function folder(name: string, text: string, helpers: readonly string[]): HookedPackage {
  const directory = join("/src", name);
  const sources = [{ path: join(directory, "any.go"), text: `package ${name}; ${text}` }];
  return { name, importPath: `lab/${name}`, directory, sources, helpers };
}

const course = [
  folder("labrpc", "type ClientEnd struct{}", []),
  folder("api", "type ApplyMsg struct{}; type Persister struct{}; var Applied chan ApplyMsg", []),
];
const imports = 'import ("lab/labrpc"; "../api"; "sync"); type R struct{ sync.Mutex }; ';
const parameters = "p []*labrpc.ClientEnd, me int, d *api.Persister, c chan api.ApplyMsg";

describe.runIf(has("go"))("hooks", () => {
  let settings: GoSettings;
  beforeAll(async () => {
    settings = await goSettings(import.meta.dirname);
    await placeHooks(hooksProgram, { folders: [] }, settings);
  });

  /** Returns `NAME:LINE` of the hooks, and the changed text without the numbers in our names. */
  async function placed(own: HookedPackage) {
    const [file] = await placeHooks(hooksProgram, { folders: [...course, own] }, settings);
    const text = file?.text.replace(/(raftStress[A-Za-z]*)\d+/g, "$1") ?? "";
    const hooks = (file?.hooks ?? []).filter(({ name }) => name !== "receivers");
    const [lines] = text.split(/\n(?:func raftStress|func init|var _ = gob)/);
    if (file) expect(lines!.split("\n")).toHaveLength(own.sources[0]!.text.split("\n").length);
    return { text, hooks: hooks.map(({ name, line }) => `${name}:${line}`).join(" ") };
  }

  /** The hook of a step, and the first argument of that of a condition. */
  const stepHook = /(?:; )?if raftStressHasSteps\(\) \{ raftStressStep\("\{.*?\}"[^"]*?\) \}/g;
  const site = /"\{\\"step.*?\d\}"/g;

  async function noted(statement: string, methods?: string) {
    return (await withSteps(statement, methods)).replace(stepHook, "").replace(site, "_");
  }

  async function withSteps(statement: string, methods = "func (r *R) GetState();") {
    const code = `type L struct{ base int }; func f() int; const debug = false
      type R struct{ n int; next []int; votes map[int]int; log *L }
      ${methods} func (r *R) Start(reply *Reply, m map[int]int) { ${statement} }
      type Reply struct{ ok bool }; type D struct{}; func (D) Decode(any)`;
    return (await placed(folder("raft", code, ["notes"]))).text;
  }

  it("adds no function literal to a function, because that would renumber the user's", async () => {
    const code = `${imports} func (r *R) GetState() (int, bool) { return 0, false }
      func Make(${parameters}) *R { go func() {}(); return &R{} }`;
    const { text, hooks } = await placed(folder("raft", code, ["notes"]));
    expect(hooks).toMatch(/watch.*noteSteps/);
    expect(text.match(/\w+ func\(/g)).toEqual(["go func("]);
  });

  it.each([
    ["log.Print(r.term(), time.Now())", "«log.Print(r.term(), time.Now())»"],
    ["if r.term() > 0 { r.dump() }", "«if r.term() > 0 { r.dump() }»"],
    ["if r.term() > 0 { }", "«if r.term() > 0 { }»"],
    ["a := time.Now(); r.n++; t.Log(a)", "«a := time.Now()»; r.n++; «t.Log(a)»"],
    ["a := r.term(); t.Log(a); r.n = a", "a := r.term(); «t.Log(a)»; r.n = a"],
    ["if r.term() > 0 { print(); return }", "if r.term() > 0 { «print()»; return }"],
    ["if r.term() > 0 { print(); t.Error(1) }", "if r.term() > 0 { «print()»; t.Error(1) }"],
    ["r.lock()", "r.lock()"],
    ["t.Log(r.next())", "t.Log(r.next())"],
    ["r.wal.Log(1)", "r.wal.Log(1)"],
  ])("marks only the logging in %s", async (statement, marked) => {
    const code = `import ("log"; "sync"; "testing"; "time")
      type R struct{ mu sync.Mutex; n int; wal interface{ Log(int) } }
      func (r *R) term() int { r.mu.Lock(); defer r.mu.Unlock(); return r.n }
      func (r *R) next() int { r.n++; return r.n }
      func (r *R) lock() { r.mu.Lock(); log.Print() }
      func (r *R) dump() { log.Print(r.n) }
      func (r *R) run(t *testing.T) {\n${statement}\n}`;
    const { text } = await placed(folder("raft", code, ["schedule"]));
    expect(
      text
        .split("\n")
        .at(-2)!
        .replaceAll("raftStressBeginLogging(); ", "«")
        .replaceAll("; raftStressEndLogging()", "»"),
    ).toBe(marked);
  });

  const assignmentsIn = (text: string) =>
    [...text.matchAll(/raftStressNote\("set", (.*?)\)[; ]/g)].map(([, each]) => each).join(" and ");

  it.each([
    ["const one = 1; r.n = one", '"set", "raft", "r.n = one", r.n'],
    ["r.n++", '"set", "raft", "r.n", r.n'],
    ["r.next[r.n] = 1", '"set", "raft", "r.next[]", r.next[r.n], r.n'],
    ["r.log.base = 1", '"set", "raft", "r.log.base", r.log.base'],
    ["r.votes[r.n+1] = 1", '"set", "raft", "r.votes[]", r.votes[r.n + 1], r.n + 1'],
    ["delete(r.votes, 1)", '"delete", "raft", "r.votes[]", nil, 1'],
    ["reply.ok = true", '"set", "reply", "reply.ok", reply.ok'],
    // These cannot be evaluated again.
    ["r.next[f()] = 1", '"set", "raft", "r.next[f()]", nil'],
    ["r.next[r.next[0]] = 9", '"set", "raft", "r.next[r.next[0]]", nil'],
    ["r.next[r.n], r.n = 1, 9", '"set", "raft", "r.next[r.n]", nil and "set", "raft", "r.n", r.n'],
    [
      "r.log.base, r.log = 1, nil",
      '"set", "raft", "r.log.base", nil and "set", "raft", "r.log", nil',
    ],
    ["if r.n = 1; true {}", '"set", "raft", "r.n", r.n'],
    ["m[1] = 1", ""],
    ["atomic.StoreInt32(&r.n, 4)", '"set", "raft", "r.n", 4'],
  ])("note the assignment %s", async (statement, values) => {
    expect(assignmentsIn(await noted(statement))).toBe(values);
  });

  it.each([
    ["m[1] = 1", true],
    ["s := r.next; s[0] = 1", true],
    ["s := append(r.next[:1], 1)", true],
    ["s := make([]int, 1); r.next = s; s[0] = 1", true],
    ["if r.hits.Add(1) > 2 {}", true],
    // Comparing the fields after these would only take time.
    ["s := make([]int, 1); s[0] = 1", false],
    ["var s []int; s = append(s, 1)", false],
    ["if r.heard.Add(time.Second).Before(time.Now()) {}", false],
  ])("compare the fields after %s: %s", async (statement, isCompared) => {
    expect(/"\+wrote"|raftStressWrote/.test(await noted(statement))).toBe(isCompared);
  });

  it("note the short array of an element that a service appends", async () => {
    const types = "type C struct{ Shards [4]int }; type S struct{ all []C; last C; n int }";
    const body = "s.all = append(s.all, C{}); s.n = s.last.Shards[0]";
    const { text } = await placed(folder("kv", `${types}; func (s *S) f() { ${body} }`, ["notes"]));
    expect(text).toContain('"s.all[].Shards", s.all[len(s.all)-1].Shards, len(s.all)-1)');
  });

  it("note the fields and the local maps of a service", async () => {
    expect(assignmentsIn(await noted("r.n = 1; m[2] = 3; m = nil", ""))).toBe(
      '"set", "object", "r.n", r.n and "set", "local", "m[]", m[2], 2',
    );
  });

  it.each([
    ["if r.n <= f() {}", '!raftStressGreater(3, _, "r.n <= f()", 3, int64(r.n) , int64( f())) {'],
    ["for !(reply.ok) {\n}", 'for !( raftStressTest(_, "reply.ok", 4, bool(reply.ok))) {'],
    ["if debug && r.n > 0 { return }", 'if debug &&  raftStressGreater(4, _, "", 3, int64(r.n)'],
    ["if debug { return }", 'raftStressNote("leave"); return }'],
    ["_ = func() bool { return r.n > 0 }", 'return  raftStressGreater(4, _, "r.n > 0", 0, '],
    ["type B bool; _ = func() B { return r.n > 0 }; r.n++", "return r.n > 0 }"],
    ["if u := uint64(1); u > 1<<63 {}", 'Unsigned(4, _, "u > 1 << 63", 3, uint64(u)'],
    ["if time.Since(t) > limit {}", "int64(time.Since(t)) , int64( limit))"],
    ["if t.Seconds() > 1 {}", "bool(t.Seconds() > 1))"],
    ["switch r.n { case 1: }", 'case 1: raftStressTest("", "r.n == 1", 3, true);'],
    ["go r.Start(&Reply{}, nil)", 'raftStressNote("make"); raftStressNoteGo(); go r.Start('],
    ["D{}.Decode(&r.n)", 'Decode(raftStressDecoded("raft", "r.n", &r.n))'],
  ])("note the path through %j", async (statement, text) => {
    expect(await noted(statement)).toContain(text);
  });

  it.each([
    ["a, b := 1, 2; f(a)", ["a"]],
    // The compiler must still refuse a variable that is not used.
    ["a := 1; a = 2", []],
    // Go would copy this one to the heap.
    ["var a [200]int; f(a)", []],
    ["var a [2]int; a[1] = 2", ["a", "a[1]"]],
    ["var a int; D{}.Decode(&a)", ["a", "a"]],
    ["r.n, m[1] = 1, 2", []],
  ])("show the variables of %j", async (statement, names) => {
    const sites = await sitesOfSteps(statement);
    expect(sites.flatMap((it) => (it.step === "assign" ? it.sources! : []))).toEqual(names);
  });

  it.each([
    ["r.n = r.log.base + r.next[r.n]", ["R.log.base", "R.next", "R.n"]],
    ["r.next[r.n]++; r.votes[1] = 2", ["R.next", "R.n"]],
    ["if l := r.log; l.base > 0 && reply.ok {}", ["R.log", "R.log.base"]],
    ["copied := *r.log; f(copied.base)", ["R.log"]],
  ])("know the fields that %j reads", async (statement, paths) => {
    const sites = await sitesOfSteps(statement);
    expect(sites.flatMap(({ reads = [] }) => reads.map((path) => path.join(".")))).toEqual(paths);
  });

  async function sitesOfSteps(statement: string): Promise<StepSite[]> {
    const make = `type ClientEnd struct{}; type Persister struct{}; func (r *R) GetState()
      func Make(p []*ClientEnd, me int, d *Persister) *R { return nil };`;
    const sites = (await withSteps(statement, make)).match(site)!;
    return sites.map((text) => JSON.parse(JSON.parse(text)));
  }

  it.each([
    ['for get() != "{" { // for {\n}', "loop:1", '"{" ; raftStressRound++ { raftStressLoop(); if'],
    ["for has([]int{1},\n2) {}", "loop:2", "2) ; raftStressRound++ { raftStressLoop(); if"],
    ["a, b := 1, 2; for a < get() { c := b; use(c) }", "loop:1", "raftStressPoll(&a, &b)"],
    ["for i := 0; i < get(); i++ {}", "loop:1", "i++ { raftStressLoop();}"],
    ["again: if busy() {\ngoto again }", "loop:2", "raftStressLoop(); goto again"],
    ["goto end; end: for range list {}", "", ""],
    ["for {", "", ""],
  ])("of schedules in %j", async (code, hooks, text) => {
    const found = await placed(folder("raft", `func f() { ${code} }`, ["schedule"]));
    expect(found).toEqual({ hooks, text: expect.stringContaining(text) });
  });

  it.each([
    ['"sync/atomic"', "atomic.\nAddInt32(p, 1)", "atomic.\nRaftStressAddInt32(p, 1)"],
    ['a "sync/atomic"', "g(a.LoadPointer)", "g(a.RaftStressLoadPointer)"],
    ['"sync/atomic"', "var n atomic.Int32; atomic := other(); atomic.AddInt32(p, 1)", ""],
    ['"example.org/atomic"', "atomic.AddInt32(p, 1)", ""],
  ])("of atomic functions with import %s in %j", async (path, code, text) => {
    const found = await placed(
      folder("raft", `import ${path}; func f() { ${code} }`, ["schedule"]),
    );
    expect(found).toEqual({ hooks: text && "atomic:1", text: expect.stringContaining(text) });
  });

  const makes = "defer raftStressMake(p, me, d, c, &raftStress)();";
  it.each([
    [`func Make(${parameters}) *R { return nil }`, "make:1", `(raftStress *R) { ${makes}`],
    [`func New(\n${parameters.replaceAll(",", ", // {\n")},\n) any {}`, "make:6", makes],
    [`func (r *R) init(group int, ${parameters}, size int) {}`, "make:1", "(p, me, d, c, nil)"],
    [
      `func Make(${parameters.replace(" d ", " _ ")}) (r *R, err error) {}`,
      "make:1",
      "(p, me, raftStress, c, &r)",
    ],
    ["func StartServer(p []*labrpc.ClientEnd, me int, d *api.Persister) {}", "", ""],
    ["func (*R) GetState() (int, bool) {}", "getState:1", "(raftStress int, raftStress bool)"],
    ["func (n *R) GetState() (term int,\nok bool) {}", "getState:2", "State(n, &term, &ok)()"],
    ["func (n *R) GetState() string {}", "", ""],
    ["func (n *R) Kill() {}", "kill:1", "{ raftStressKill(n);}"],
    ["type Persister struct{}; func (p *Persister) Save(\n) {}", "save:2", "raftStressSave(p)"],
    ["type Persister struct{}; func (p *Persister) SaveSnapshot() {}", "", ""],
  ])("of servers in %j", async (code, hooks, text) => {
    const found = await placed(folder("raft", imports + code, ["server"]));
    expect(found).toEqual({ hooks, text: expect.stringContaining(text) });
  });

  const keeps = "raftStressKeep(&raftStressFrom, api.Applied)";
  const reports = "raftStressReceived(raftStressFrom, m, false);";
  it.each([
    ["for m := range api.Applied {}", `range  ${keeps} { ${reports}}`],
    ["select { case m, ok := <-api.Applied: }", `<- ${keeps}: ${reports}`],
    ["var m any; select { case m = (<-api.Applied): }", `${keeps}): ${reports}`],
    ["m := <-api.Applied", "m :=  raftStressReceive(api.Applied)"],
    ["if m, ok := <-api.Applied; ok {}", "m, ok :=  raftStressReceiveOk(api.Applied); ok"],
    ["c := api.Applied; f(<-c)", "f( raftStressReceive(c))"],
    ["select { case out <- <-api.Applied: }", "out <-  raftStressReceive(api.Applied):"],
    ["go func() { for m := range api.Applied {} }()", "go func() { var raftStressFrom "],
  ])("of services in %j", async (code, text) => {
    const own = folder("kv", `${imports}func f(m any) { if true { ${code} } }`, ["server"]);
    const found = await placed(own);
    expect(found).toEqual({ hooks: "receive:1", text: expect.stringContaining(text) });
    expect(found.text).toContain('package kv; import raftStressApi "lab/api";');
  });

  it("leave other channels alone, whatever their names are", async () => {
    const code = "func f(applyCh chan int) { for m := range applyCh { <-applyCh } }";
    expect((await placed(folder("kv", code, ["server"]))).hooks).toBe("");
  });

  it("of the network number the requests that Call makes", async () => {
    const code = `type ClientEnd struct{ name any }; type Network struct{}; type reqMsg struct{}
      func (e *ClientEnd) Call(method string,
        args, reply any, tag string) bool { e.callf(method, Marshall(args)); send(reqMsg{}) }
      func (e *ClientEnd) Forward() { send(reqMsg{args: nil}, ClientEnd{"a"}) }
      func (s *Server) dispatch(r reqMsg) { s.dispatchf(r.method, r.args) }
      func (s *Service) dispatch(r reqMsg) {
        results := m.Func.Call([]reflect.Value{s.v, args.Elem(), out}) }`;
    const own = { ...folder("labrpc", code, ["network"]), importPath: "other/labrpc" };
    const { text } = await placed(own);
    for (const part of [
      "(raftStress bool) { raftStressId, raftStressEnded := ",
      "raftStressCall(e.raftStressId, method, args, reply, &raftStress);",
      "e.callf(method, raftStressTagged(Marshall(args), raftStressId))",
      "s.dispatchf(r.method, raftStressTagged(r.args, r.raftStressId))",
      "r.raftStressId |= raftStressTagOf(r.args); raftStressArrived(",
      "send(reqMsg{raftStressId: raftStressId, })",
      'send(reqMsg{args: nil}, ClientEnd{0, "a"})',
      "raftStressArrived(r.raftStressId, s.v, args.Elem()); results := m.Func.Call(",
      "out}); raftStressAnswered(r.raftStressId, m.Func, out)",
    ])
      expect(text).toContain(part);
  });

  it("of the codec replace gob", async () => {
    const code = "type E struct { gob *gob.Encoder } // gob.Encoder";
    expect((await placed(folder("labgob", code, ["codec"]))).text).toBe(
      "package labgob; type E struct { gob *raftStressEncoder } // gob.Encoder\n" +
        "var _ = gob.Register\n",
    );
  });
});
