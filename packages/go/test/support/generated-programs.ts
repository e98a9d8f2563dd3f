// Generates Go programs from seeds. A server of the example lab runs them, and prints its fields
// after each write (fixtures/generated). That output is an independent source for its timeline.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { generatedSteps, stepsFile } from "./generated-steps.ts";

export const generatedFile = "raft/programs.go";

/** A statement or call that writes. Its number is its position among all of them. */
export interface GeneratedWrite {
  readonly source: string;
  readonly firstLine: number;
  readonly lastLine: number;
  /** Whether it assigns to a field by name. Only then is it shown even if nothing changes. */
  readonly isDirect: boolean;
}

const fields = `
	a, b    int
	flag    bool
	name    string
	list    []int
	array   [3]int
	table   map[string]int
	nested  map[int]map[string]int
	inner   Inner
	Embedded
	item    *Item
	items   itemLog
	byName  map[string]*Item
	set     numberSet
	value   any
	counter int32
	hits    atomic.Int64
	isOn    atomic.Bool
	latest  atomic.Pointer[Item]
	box     atomic.Value
`;

/**
 * In the templates below, `«...»` is an assignment to a field by name, and `‹...›` any other write.
 * Each `¶` prints the first write that has not been printed, and `¶(rf.a)` also the integers that
 * it has assigned. Words in capitals stand for random parts; see `Generator.#partOf`.
 */
const assignments = [
  "«rf.a = INT»; ¶(rf.a)",
  "«rf.b OP INT»; ¶(rf.b)",
  "«rf.a++»; ¶(rf.a)",
  "«rf.inner.Count--»; ¶(rf.inner.Count)",
  "«rf.a = rf.a»; ¶(rf.a)",
  "«rf.a, rf.b = rf.b, rf.a»; ¶(rf.a, rf.b)",
  "«rf.a, rf.flag = pair(INT)»; ¶(rf.a)",
  "«_, rf.flag = rf.table[KEY]»; ¶",
  "«rf.b = INT +\nINT -\nINT»; ¶(rf.b)",
  "«rf.a = INT»; ¶(rf.a); «rf.b = INT»; ¶(rf.b); «rf.a--»; ¶(rf.a)",
  "«rf.flag = COND»; ¶",
  "«rf.name = KEY»; ¶",
  "«rf.name += KEY»; ¶",
  "«(rf.a) = INT»; ¶(rf.a)",
  "«(*rf).b = INT»; ¶(rf.b)",
  "«rf.value = INT»; ¶",
  "«rf.value = Item{INT, INT}»; ¶",
  "«rf.value = nil»; ¶",
  "«rf.Epoch = INT»; ¶(rf.Epoch)",
  "«rf.Embedded = Embedded{INT}»; ¶",
  "«rf.inner.Deep.Term OP INT»; ¶(rf.inner.Deep.Term)",
  "«rf.inner = Inner{\nCount: INT,\nDeep: Item{Term: INT},\nList: []int{INT},\n}»; ¶",
  "«rf.item = &Item{INT, INT}»; ¶",
  "«rf.item = nil»; ¶",
  "if rf.item != nil { «rf.item.Term = INT»; ¶(rf.item.Term) }",
  "if rf.item != nil { «*rf.item = Item{INT, INT}»; ¶ }",
  "«rf.a = func() int { return INT }()»; ¶(rf.a)",
];

const lists = [
  "«rf.list = append(rf.list, INT)»; ¶",
  "«rf.list = append(rf.list,\nINT,\nINT)»; ¶",
  "«rf.list = make([]int, 3)»; ¶",
  "«rf.list = nil»; ¶",
  "«rf.list = rf.list[:len(rf.list)/2]»; ¶",
  "«rf.list = rf.list[len(rf.list)/2:]»; ¶",
  "if len(rf.list) > 1 { «rf.list = append(rf.list[:1], rf.list[2:]...)»; ¶ }",
  "if i := len(rf.list) - 1; i >= 0 { «rf.list[i] = INT»; ¶(rf.list[i]) }",
  "if len(rf.list) > 0 { «rf.list[len(rf.list)-1]++»; ¶ }",
  "if len(rf.list) > 1 { «rf.list[0], rf.list[1] = rf.list[1], rf.list[0]»; ¶ }",
  "for i := range rf.array { «rf.array[i] = i + INT»; ¶(rf.array[i]) }",
  "«rf.array = [3]int{INT, 1, INT}»; ¶",
  "«rf.items = append(rf.items, Item{INT, INT})»; ¶",
  "«rf.items = append(itemLog{}, rf.items[len(rf.items)/2:]...)»; ¶",
  "if len(rf.items) > 0 { «rf.items[0].Count OP INT»; ¶(rf.items[0].Count) }",
  "‹copy(rf.list, []int{INT, INT})›; ¶",
  "‹clear(rf.list)›; ¶",
  "‹sort.Ints(rf.list)›; ¶",
  "‹slices.Reverse(rf.list)›; ¶",
  "‹sort.Slice(rf.items, func(i, j int) bool {\nreturn rf.items[i].Term < rf.items[j].Term\n})›; ¶",
  "«rf.list = slices.Insert(rf.list, 0, INT)»; ¶",
];

const maps = [
  "«rf.table[KEY] = INT»; ¶",
  "«rf.table[KEY]++»; ¶",
  "«rf.table[rf.name] OP INT»; ¶(rf.table[rf.name])",
  "«rf.table = map[string]int{KEY: INT}»; ¶",
  "«delete(rf.table, KEY)»; ¶",
  "‹clear(rf.table)›; ¶",
  "‹maps.Copy(rf.table, map[string]int{KEY: INT})›; ¶",
  "if rf.nested[1] == nil { «rf.nested[1] = map[string]int{}»; ¶ }\n«rf.nested[1][KEY] = INT»; ¶",
  "«delete(rf.nested[1], KEY)»; ¶",
  "«rf.nested[DIGIT] = nil»; ¶",
  "«rf.byName[KEY] = &Item{INT, INT}»; ¶",
  "«rf.byName[KEY] = rf.item»; ¶",
];

const aliases = [
  "if len(rf.items) > 0 { e := &rf.items[0]; ‹e.Term = INT›; ¶ }",
  "if len(rf.items) > 0 { ‹rf.lastItem().Count++›; ¶ }",
  "if it := rf.byName[KEY]; it != nil { ‹it.Count++›; ¶ }",
  "{ p := &rf.a; ‹*p = INT›; ¶ }",
  "{ s := rf.list; if len(s) > 0 { ‹s[0] = INT›; ¶ } }",
  "{ s := rf.items; if len(s) > 0 { ‹s[0].Term++›; ¶ } }",
  "{ s := rf.array[1:]; ‹s[0]++›; ¶ }",
  "{ m := rf.table; ‹m[KEY] = INT›; ¶; ‹delete(m, KEY)›; ¶ }",
  "{ copied := rf.inner; if len(copied.List) > 0 { ‹copied.List[0]++›; ¶ } }",
  "{ kept := rf.list[:0]; ‹kept = append(kept, INT)›; ¶; «rf.list = kept»; ¶ }",
  "{ s := make([]int, 2); «rf.list = s»; ¶; ‹s[1] = INT›; ¶ }",
  "{ all := []*Item{&rf.inner.Deep}; ‹all[0].Count++›; ¶ }",
  "{ var s []int; s = rf.list; for i := range s { ‹s[i] = i›; ¶ } }",
];

const atomics = [
  "«atomic.StoreInt32(&rf.counter, DIGIT)»; ¶(int(rf.counter))",
  "«atomic.AddInt32(&rf.counter, 1)»; ¶",
  "‹atomic.SwapInt32(&rf.counter, DIGIT)›; ¶",
  "if ‹atomic.CompareAndSwapInt32(&rf.counter, rf.counter, DIGIT)› { ¶ }",
  "if ‹atomic.AddInt32(&rf.counter, 1)› > -1 { ¶ }",
  "{ next := int(‹atomic.AddInt32(&rf.counter, 1)›) + 1; ¶; _ = next }",
  "_ = func() int64 { return ‹rf.hits.Add(2)› }(); ¶",
  "‹rf.hits.Add(1)›; ¶",
  "‹rf.hits.Or(DIGIT)›; ¶",
  "«rf.hits.Store(DIGIT)»; ¶",
  "«rf.isOn.Store(COND)»; ¶",
  "if !‹rf.isOn.CompareAndSwap(false, true)› || ¶ { }",
  "«rf.latest.Store(&Item{INT, INT})»; ¶",
  "«rf.latest.Store(nil)»; ¶",
  "«rf.box.Store(INT)»; ¶",
];

/** Writes in the headers of statements, in deferred calls and by decoders. */
const unusualPlaces = [
  "if «rf.a = INT»; ¶(rf.a) && COND {\nBLOCK\n}",
  "if COND {\nBLOCK\n} else if «rf.b++»; ¶(rf.b) && COND {\nBLOCK\n}",
  "for «rf.a = 0»; ¶(rf.a) && false; {\n}",
  "for i := 0; (i == 0 || ¶) && i < 2; «i, rf.b = i+1, i» {\n}",
  "switch «rf.a = INT»; ¶(rf.a) {\ncase COND:\nBLOCK\n}",
  "switch «rf.b--»; rf.value.(type) {\ndefault:\n¶(rf.b)\n}",
  "for «rf.a, rf.b = range []int{INT, INT}» {\n¶(rf.a, rf.b)\n}",
  "select {\ncase «rf.a = <-ready(INT)»:\n¶(rf.a)\n}",
  "select {\ncase «rf.b, rf.flag = <-ready(INT)»:\n¶(rf.b)\ncase <-time.After(time.Hour):\n}",
  // A deferred call is shown where its function returns.
  "‹func() {\ndefer delete(rf.table, KEY)\ntime.Sleep(1)\n}()›; ¶",
  "‹func() {\ndefer atomic.StoreInt32(&rf.counter, DIGIT)\n}()›; ¶",
  'if ‹json.Unmarshal([]byte(`{"Count": DIGIT}`), &rf.inner)› == nil { ¶ }',
  "if err := ‹json.Unmarshal([]byte(`[DIGIT, 2]`), &rf.list)›; err == nil { ¶ }",
  'if ‹json.NewDecoder(strings.NewReader("DIGIT")).Decode(&rf.a)› == nil { ¶ }',
];

/** Each is a declaration and a statement that calls it. */
const helpers = [
  ["func (rf *Raft) setNAME(n int) { «rf.a = n»; ¶(rf.a) }", "rf.setNAME(INT)"],
  ["func (it *Item) bumpNAME() {\n‹it.Count++›\n}", "rf.inner.Deep.bumpNAME(); ¶"],
  ["func (e *Embedded) nextNAME() { ‹e.Epoch++› }", "rf.nextNAME(); ¶"],
  [
    "func (l *itemLog) pushNAME(n int) { ‹*l = append(*l, Item{n, n})› }",
    "rf.items.pushNAME(INT); ¶",
  ],
  ["func (s numberSet) addNAME(n int) { ‹s[n] = true› }", "rf.set.addNAME(DIGIT); ¶"],
  ["func fillNAME(s []int, n int) { ‹s[0] = n› }", "fillNAME(rf.array[:], INT); ¶"],
  ["func putNAME[T any](p *T, v T) { ‹*p = v› }", "putNAME(&rf.name, KEY); ¶"],
  ["var stepNAME = func(rf *Raft) { «rf.b++»; ¶(rf.b) }", "stepNAME(rf)"],
  ["func (rf *Raft) debugNAME() { ‹rf.a += 2›; ¶(rf.a) }", "rf.debugNAME()"],
] as const;

const controlFlow = [
  "if COND {\nBLOCK\n}",
  "if n := INT; n > 3 {\nBLOCK\n} else if COND {\nBLOCK\n} else {\nBLOCK\n}",
  "if COND { WRITE } else { WRITE }",
  "for i := 0; i < 2; i++ {\nBLOCK\n}",
  "for range 2 {\nBLOCK\n}",
  "for _, n := range []int{1, 2} {\nif n == DIGIT { continue }\nBLOCK\n}",
  "switch rf.a & 3 {\ncase 0, 1:\nBLOCK\nfallthrough\ncase 2:\nBLOCK\ndefault:\nBLOCK\n}",
  "switch {\ncase COND: WRITE\ncase COND: WRITE\n}",
  "switch v := rf.value.(type) {\ncase int:\n_ = v\nBLOCK\ncase nil:\nBLOCK\ndefault:\nBLOCK\n}",
  "select {\ncase <-ready(1):\nBLOCK\n}",
  "select {\ncase <-make(chan int):\nBLOCK\ndefault:\nBLOCK\n}",
  "outerNAME:\nfor range 2 {\nfor {\nBLOCK\nif COND { break outerNAME }\ncontinue outerNAME\n}\n}",
  "{\nif COND { goto endNAME }\n{\nBLOCK\n}\nendNAME:\nWRITE\n}",
  "func() {\ndefer func() {\nBLOCK\n}()\nif COND { return }\nBLOCK\n}()",
  'func() {\ndefer func() { recover() }()\nBLOCK\npanic("stop")\n}()',
  "{\nstep := func() {\nBLOCK\n}\nstep()\nstep()\n}",
  "{\ndone := make(chan bool)\ngo func() {\nBLOCK\ndone <- true\n}()\n<-done\n}",
  "{\ndone := make(chan bool)\ntime.AfterFunc(time.Millisecond, func() {\n" +
    "BLOCK\nclose(done)\n})\n<-done\n}",
  "time.Sleep(20 * time.Millisecond)\nBLOCK",
];

const writes = [...assignments, ...lists, ...maps, ...aliases, ...atomics];
/** Gives the fields values with which most writes change something. */
const prologue = [
  "«rf.a, rf.b, rf.name = DIGIT, DIGIT, KEY»; ¶",
  "«rf.list, rf.items = []int{3, 1, 2}, itemLog{{5, 1}, {4, 2}}»; ¶",
  '«rf.table, rf.nested = map[string]int{"x": 1, "y": 2}, map[int]map[string]int{}»; ¶',
  '«rf.byName, rf.set = map[string]*Item{"x": {}}, numberSet{}»; ¶',
  "«rf.inner.List, rf.item = []int{7}, &Item{}»; ¶",
].join("\n");

class Generator {
  readonly declarations: string[] = [];
  readonly isDirect: boolean[] = [];
  #state = 0;
  #names = 0;

  /** Seed 0 has each template once, after a prologue of its own. */
  addProgram(seed: number): void {
    this.#state = seed;
    const calls = helpers.map((_, i) => `HELPER${i}`);
    const statements =
      seed === 0
        ? [...writes, ...unusualPlaces, ...calls, ...controlFlow].map((it) => `rf.reset()\n${it}`)
        : ["rf.reset()", ...Array.from({ length: 6 }, () => "STATEMENT")];
    const body = statements.map((each) => this.expand(each, seed === 0 ? 0 : 3)).join("\n");
    this.declarations.push(`func (rf *Raft) program${seed}() {\n${body}\n}`);
  }

  /** Numbers the writes of a template and their prints, and then fills in its random parts. */
  expand(template: string, depth: number): string {
    const [name, first] = [`${this.#names++}`, this.isDirect.length];
    let printed = first;
    return template
      .replaceAll(/[«‹]/g, (mark) => `«${this.isDirect.push(mark === "«") - 1}:`)
      .replaceAll(/¶(?:\((.*?)\)(?=$|[\n; ]))?/g, (_, values = "") =>
        `rf.printWrite(${printed++}, ${values})`.replace(", )", ")"),
      )
      .replaceAll("NAME", name)
      .replaceAll(/\b(?:INT|DIGIT|KEY|OP|COND|WRITE|BLOCK|STATEMENT|HELPER\d+)\b/g, (word) =>
        this.#partOf(word, depth),
      );
  }

  #partOf(word: string, depth: number): string {
    const oneOf = (...templates: readonly string[]) =>
      this.expand(templates[this.#below(templates.length)]!, depth - 1);
    switch (word) {
      case "DIGIT":
        return `${this.#below(10)}`;
      case "INT":
        return oneOf("DIGIT", "DIGIT", "rf.a%7", "(rf.b%5 + DIGIT)", "len(rf.list)");
      case "KEY":
        return oneOf('"x"', '"y"', '"z"');
      case "OP":
        return oneOf("+=", "-=", "|=", "^=");
      case "COND":
        return oneOf("rf.flag", "!rf.flag", "rf.a < INT", "rf.b >= INT || rf.item == nil");
      case "WRITE":
        return oneOf(...writes);
      case "BLOCK":
        return oneOf("STATEMENT", "STATEMENT\nSTATEMENT");
      case "STATEMENT": {
        const simple = ["WRITE", "WRITE", "WRITE", `HELPER${this.#below(helpers.length)}`];
        if (depth <= 0 || this.#below(2) === 0) return oneOf(...simple);
        return this.expand(this.#choose([...controlFlow, ...unusualPlaces]), depth);
      }
      default: {
        const helper = helpers[Number(word.slice("HELPER".length))]!;
        const [declaration, call] = this.expand(helper.join("\0"), depth).split("\0");
        this.declarations.push(declaration!);
        return call!;
      }
    }
  }

  #choose(templates: readonly string[]): string {
    return templates[this.#below(templates.length)]!;
  }

  #below(limit: number): number {
    this.#state = (Math.imul(this.#state, 1664525) + 1013904223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  }
}

const imports = ["encoding/json", "maps", "slices", "sort", "strings", "sync/atomic", "time"];
const uses = "json.Valid, maps.Clone[numberSet], slices.Clip[[]int], sort.Ints, strings.Cut";

/** Stands in for the lab's Raft and its tester in a package with plain tests. */
const plainRaft = `package raft

import ("sync/atomic"; "testing"; "time")

type Raft struct {
	currentTerm, commitIndex int
	isLeader                 bool
}

type cluster struct{ rafts []*Raft }

func (rf *Raft) start() { rf.currentTerm, rf.commitIndex, rf.isLeader = 1, 0, false }

func makeCluster(_ *testing.T, servers int, _, _ bool) (c cluster) {
	for i := range servers {
		c.rafts = append(c.rafts, &Raft{})
		c.rafts[i].start()
	}
	time.Sleep(time.Millisecond)
	return c
}
`;

/** Writes a module whose TestGenerated runs a program for each seed. Returns their writes. */
export function writeGeneratedModule(
  folder: string,
  seeds: readonly number[],
  kind: "lab" | "plain",
): GeneratedWrite[] {
  const generator = new Generator();
  // A plain test records a limited number of writes in one event.
  const pause = kind === "plain" ? "time.Sleep(1)\n" : "";
  const reset = generator.expand(`func (rf *Raft) reset() {\n${pause}${prologue}\n}`, 0);
  for (const seed of seeds) generator.addProgram(seed);
  const marked = [
    `package raft\n\nimport (\n${imports.map((path) => `"${path}"`).join("\n")}\n)`,
    `var _ = []any{${uses}, atomic.AddInt32, time.Now}`,
    `func (rf *Raft) RunPrograms() {\n${seeds.map((it) => `rf.program${it}()`).join("\n")}\n}`,
    reset,
    ...generator.declarations,
  ].join("\n\n");
  const found: GeneratedWrite[] = [];
  let line = 1;
  const text = marked.replaceAll(/\n|«(\d+):(.*?)[»›]/gs, (all, number, source = all) => {
    const firstLine = line;
    line += source.split("\n").length - 1;
    if (number !== undefined)
      found[number] = { source, firstLine, lastLine: line, isDirect: generator.isDirect[number]! };
    return source;
  });

  const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
  for (const part of kind === "lab" ? ["raft", "labrpc", "labgob"] : [])
    cpSync(pathOf(`../../../../examples/go-lab/${part}`), join(folder, part), { recursive: true });
  cpSync(pathOf("../fixtures/generated"), join(folder, "raft"), { recursive: true });
  writeFileSync(join(folder, "go.mod"), "module example.org/go-lab\n\ngo 1.23\n");
  const raft = join(folder, "raft/raft.go");
  const declared = kind === "lab" ? readFileSync(raft, "utf8") : plainRaft;
  writeFileSync(raft, declared.replace("type Raft struct {", `$&${fields}`));
  writeFileSync(join(folder, generatedFile), `${text}\n`);
  const { plain, printing } = generatedSteps(seeds);
  writeFileSync(join(folder, stepsFile), plain);
  // The steps of what prints the expected ones must not be recorded, although tests have hooks.
  const mark = "// Code generated by generated-programs.ts. DO NOT EDIT.\n\n";
  const runner = join(folder, "raft/steps_test.go");
  writeFileSync(runner, mark + readFileSync(runner, "utf8"));
  writeFileSync(join(folder, "raft/printing_steps_test.go"), mark + printing);
  return found;
}
