// Generates Go functions from seeds, each in two versions with the same lines. raft-stress records
// the steps of the first. The second is a part of the test, and prints the steps that it takes.

export const stepsFile = "raft/steps.go";

/**
 * The second version has all that is in `‹...›`, and prints at each of these marks:
 *
 *     §         a statement or a case begins
 *     ⟦a ¦<¦ b⟧  a comparison, or with `⟦a⟧` another condition
 *     «a, b»    variables have been assigned; with `↻a, b»` a round begins
 *     →a, b»    a call begins; with `←a, b»` it ends later with these results
 *
 * `@` is the line, and `@2` the line that is two above. Words in capitals stand for random parts.
 */
const simple = [
  "§a = INT«a»",
  "§b += INT«b»",
  "§a++«a»",
  "§a, b = b%9, a%9«a, b»",
  "§s = TEXT«s»",
  "§ok = COMPARISON«ok»",
  "§ok = ⟦ok⟧ && COMPARISON || !⟦ok⟧«ok»",
  "§nNAME := INT«nNAME»; §a = nNAME«a»",
  "§var nNAME, mNAME int = INT, 2«nNAME, mNAME»\n§b = nNAME + mNAME«b»",
  "§var itNAME Item«itNAME»\n§itNAME.Term = INT\n§a = itNAME.Term«a»",
  "§itNAME := &Item{INT, INT}«itNAME»\n§_ = itNAME",
  "§list = append(list[:1], INT)«list»",
  "§list[0] = INT«list[0]»",
  "§sort.Ints(list)«list»",
  "§fNAME := float64(INT) / 4«fNAME»\n§_ = fNAME",
  "§value = INT«value»",
  "§value = TEXT«value»",
  "§_, ok = value.(string)«ok»",
  '§b = INT +\nINT‹; assigned(@1, "b", b)›',
  "§a = ‹printing›double(INT)«a»",
  "§b, ok = ‹printing›halve(INT, TEXT)«b, ok»",
  "§a = ‹printing›countDown(2)«a»",
  "§s = ‹printing›same(TEXT)«s»",
  "§time.Sleep(time.Millisecond)",
];

const comparisons = [
  ...["<", "<=", "==", "!=", ">=", ">"].map((operator) => `⟦a ¦${operator}¦ INT⟧`),
  ...["<", ">="].map((operator) => `⟦uint64(b&7) ¦${operator}¦ 3⟧`),
  "⟦s ¦==¦ TEXT⟧",
  "⟦TEXT ¦!=¦ s⟧",
  "⟦ok ¦==¦ false⟧",
  "⟦value ¦==¦ any(INT)⟧",
  "⟦value != nil⟧",
  "⟦‹printing›double(b) ¦>¦ a⟧",
];

const conditions = [
  ...["⟦ok⟧", "!⟦ok⟧", "COMPARISON", "COMPARISON", "COMPARISON && COMPARISON"],
  ...["COMPARISON ||\nCOMPARISON", "!(COMPARISON || ⟦ok⟧) && COMPARISON", "true && COMPARISON"],
];

const compound = [
  "§if COND {\nBLOCK\n}",
  "§if COND {SIMPLE} else {SIMPLE}",
  '§if n := INT; ‹assigned(@, "n", n) && ›⟦n ¦>¦ 3⟧ {\nBLOCK\n} ' +
    "else if ‹statement(@) && (›COND‹)› {\nBLOCK\n} else {\nBLOCK\n}",
  '§if false {\n} else if n := INT; ‹statement(@) && assigned(@, "n", n) && ›⟦n ¦<¦ 4⟧ {\nBLOCK\n}',
  "§for i := 0; ⟦i ¦<¦ 2⟧; i++ {↻i»\nBLOCK\n}",
  "§for i, n := range []int{3, 4} {↻i, n»\n§if ⟦n+i ¦==¦ INT⟧ { §continue }\nBLOCK\n}",
  "§for range 2 {↻»\nBLOCK\n}",
  "§for {↻»\nBLOCK\n§break\n}",
  "‹statement(@+1)›\nouterNAME: for range 2 {↻»\n§for {↻»\nBLOCK\n§continue outerNAME\n}\n}",
  "{\n§n := 0«n»\nagainNAME:\n§n++«n»\n§if ⟦n ¦<¦ 2⟧ {\n§goto againNAME\n}\n}",
  '§‹assigned(@, "a & 3", a&3); ›switch a & 3 {\ncase 0, 1: §\nBLOCK\n§fallthrough\ncase 2: §\n' +
    "BLOCK\ndefault: §\nBLOCK\n}",
  '§switch n := INT; ‹assigned(@, "n", n) ›{\ncase ⟦n ¦>¦ 4⟧: §\nBLOCK\n' +
    "case ⟦ok⟧:‹statement(@);›SIMPLE\n}",
  "§switch v := value.(type) {\ncase int: ‹statement(@)›«v»\n§a = v«a»\n" +
    "default: ‹statement(@)›«v»\n}",
  "§select {\ncase n := <-‹printing›filled(INT): ‹statement(@)›«n»\n§b = n«b»\n}",
  "§select {\ncase <-make(chan int):\ndefault: §\nBLOCK\n}",
  "§func(n int) {→n»←»\n§defer func() {→»←»\nBLOCK\n}()\n§if COND { §return }\nBLOCK\n}(INT)",
  '§func() {→»←»\n§defer func() {→»←» §recover() }()\nBLOCK\n§panic("stop")\n}()',
];

const helpers = `
func ‹printing›double(n int) ‹(r ›int‹)› {→n»←r» §return 2 * n }

func ‹printing›halve(n int, _ string) (half int, isEven bool) {→n»←half, isEven»
	§defer func() {→»←» §half++«half» }()
	§return n / 2, ⟦n%2 ¦==¦ 0⟧
}

func ‹printing›countDown(n int) ‹(r ›int‹)› {→n»←r»
	§if ⟦n ¦==¦ 0⟧ {
		§return 0
	}
	§return 1 + ‹printing›countDown(n-1)
}

func ‹printing›same[T any](x T) ‹(r ›T‹)› {→x»←r» §return x }

func ‹printing›filled(n int) chan int {→n»‹defer say(0, "leave", "<chan int, not read>");›
	§values := make(chan int, 1)
	§values <- n
	§return values
}`;

const prologue =
  '§a, b, s, ok := 1, 2, "x", false«a, b, s, ok»\n§list, value := []int{7}, any(1)«list, value»\n' +
  "§_, _, _, _, _, _ = a, b, s, ok, list, value";

/** Seed 0 has each template once. */
function program(seed: number): string {
  let [state, names] = [seed, 0];
  const oneOf = (...templates: readonly string[]) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return templates[Math.floor((state / 2 ** 32) * templates.length)]!;
  };
  const parts: Record<string, (depth: number) => string> = {
    INT: () => oneOf("0", "1", "5", "a%7", "b%5 + 2", "len(list)"),
    TEXT: () => oneOf('"x"', '"y"', 's[:1] + "z"'),
    COMPARISON: () => oneOf(...comparisons),
    COND: () => oneOf(...conditions),
    SIMPLE: () => oneOf(...simple),
    BLOCK: () => oneOf("STATEMENT", "STATEMENT\nSTATEMENT"),
    STATEMENT: (depth) => (depth > 0 ? oneOf("SIMPLE", oneOf(...compound)) : "SIMPLE"),
  };
  const expand = (template: string, depth: number): string =>
    template
      .replaceAll("NAME", `${names++}`)
      .replaceAll(/\b[A-Z]{3,}\b/g, (word) => expand(parts[word]!(depth), depth - 1));
  const all = [...simple, ...[...comparisons, ...conditions].map((it) => `§if ${it} {\n}`)];
  const statements = seed === 0 ? [...all, ...compound] : Array(6).fill("STATEMENT");
  const body = statements.map((each) => expand(each, seed === 0 ? 0 : 5)).join("\n");
  return `func ‹printing›steps${seed}() {→»←»\n${prologue}\n${body}\n}`;
}

function withPrints(line: string, number: number): string {
  const named = (names: string) => (names ? `"${names}", ${names}` : '""');
  return line
    .replaceAll("§", "statement(@); ")
    .replaceAll(
      /⟦([^⟧¦]*) ¦(..?)¦ (.*?)⟧/g,
      (_, a, operator, b) =>
        `${/^[=!]=/.test(operator) ? "equal" : "compare"}(@, ${a}, "${operator}", ${b})`,
    )
    .replaceAll(/⟦(.*?)⟧/g, "test(@, $1)")
    .replaceAll(/«(.*?)»/g, (_, names) => `; assigned(@, ${named(names)})`)
    .replaceAll(/↻(.*?)»/g, (_, names) => `variables(@, "round", ${named(names)});`)
    .replaceAll(/→(.*?)»/g, (_, names) => `variables(@, "enter", ${named(names)});`)
    .replaceAll(/←(.*?)»/g, 'defer func() { say(0, "leave", $1) }();')
    .replaceAll(/[‹›]/g, "")
    .replaceAll(/@(\d?)/g, (_, above) => `${number - Number(above)}`);
}

/** Returns both versions of the programs, which TestSteps of fixtures/generated runs. */
export function generatedSteps(seeds: readonly number[]): { plain: string; printing: string } {
  const marked = [
    'package raft\n\nimport (\n"sort"\n"time"\n)\n\nvar _, _ = sort.Ints, time.Now',
    `var ‹printing›programs = []func(){${seeds.map((seed) => `‹printing›steps${seed}`)}}`,
    helpers,
    ...seeds.map(program),
  ].join("\n\n");
  const lines = `${marked}\n`.split("\n");
  return {
    plain: lines.join("\n").replaceAll(/‹.*?›|[«↻→←].*?»|[§⟦⟧¦]/g, ""),
    printing: lines.map((line, i) => withPrints(line, i + 1)).join("\n"),
  };
}
