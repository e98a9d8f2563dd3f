// Generates small TypeScript programs that write their state in the ways that real code does.
//
// Each program has two texts with the same lines. In the printing one, every write is followed by
// a print of its line and of the field's value. The plain one has no prints, because a print would
// change the shape of the statement that the timeline has to understand.

/** `«WRITE¦a¦b»` is an expression that writes the fields a and b, and `$a` is the field a. */
const writes = [
  "«$a = N¦a»",
  "«$a = $a¦a»",
  "«$b += N¦b»",
  "«$b *= -1¦b»",
  "«$a++¦a»",
  "«--$b¦b»",
  "«$a = «$b = N¦b»¦a»",
  "«$a = «$b++¦b» + 1¦a»",
  "«$a =\nN +\nN¦a»",
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is a part of the program
  "«$text = `t${N}`¦text»",
  "«$text = null¦text»",
  '‹$text === null¦$text ??= "set"¦text›',
  "«[$a, $b] = [$b, N]¦a¦b»",
  "(«{ x: $a, y: $text = 'none' } = { x: N }¦a¦text»)",
  "«$list.push({ v: N })¦list»",
  "«$list\n.push(...[{ v: N }, { v: N }])¦list»",
  "«$list.push(...Array.from({ length: 40 }, (_, v) => ({ v })))¦list»",
  "«$list.pop()¦list»",
  "«$list.shift()¦list»",
  "«$list.unshift({ v: N })¦list»",
  "«$list.splice(1, 1)¦list»",
  "«$list.sort((x, y) => x.v - y.v)¦list»",
  "«$list.reverse()¦list»",
  "«$list.copyWithin(0, 1)¦list»",
  "«$list = $list.slice(1)¦list»",
  "«$list = [...$list, { v: N }]¦list»",
  "«$list.length = Math.min($list.length, 2)¦list»",
  "«$list[$list.length] = { v: N }¦list»",
  "$list.length > 1 && «$list[1].v++¦list»",
  "$list.slice(0, 2).forEach((in_@list) => «in_@list.v = N¦list»)",
  "«$map.set(N % 3, [N])¦map»",
  "«$map.delete(N % 3)¦map»",
  "‹$map.has(1)¦$map.get(1)?.push(N)¦map›",
  "«$map.clear()¦map»",
  "«$set.add(N % 4)¦set»",
  "«$set.delete(N % 4)¦set»",
  "«$set = new Set([N])¦set»",
  "«$table.x = N¦table»",
  '«$table["k " + (N % 2)] = N¦table»',
  '«delete $table["k 1"]¦table»',
  "«delete $table.x¦table»",
  "«$table.inner.deep.push(N)¦table»",
  "«$table?.inner.deep.push(N)¦table»",
  "«$table = { ...$table, y: N }¦table»",
  "«Object.assign($table, { x: N, y: N })¦table»",
  '«Reflect.set($table, "y", N)¦table»',
  "«$timer = setTimeout(() => {}, 1)¦timer»",
  "«$callback = () => N¦callback»",
];

/** W is a write, S a statement, C a condition, and N a number that differs between servers. */
const statements = [
  "W;",
  "W; W;",
  "if (C) W;",
  "if (C) W;\nelse W;",
  "if (C)\nW;\nelse if (C)\nW;\nelse\nW;",
  "if (C) {\nS\n} else {\nS\n}",
  "if (C) { W; } else W;",
  "for (let i = 0; i < 2; i++) W;",
  "for (const i of [0, 1])\nif (C) W;\nelse W;",
  "for (let i = 0; i < 2; i++,\nW) {\nS\n}",
  "{ let i = 2; while (i--)\nW; }",
  "do W;\nwhile (false);",
  "switch (N % 3) {\ncase 0: W; break;\ncase 1:\nW;\ndefault:\nW;\n}",
  "C ? (W) : (W);",
  "C\n? (W)\n: (W);",
  "C && (W);",
  "C ||\n(W);",
  "W,\nW;",
  "try {\nW;\nif (C) throw new Error();\nW;\n} catch {\nW;\n} finally { W; }",
  "[0, 1].forEach(() => {\nS\n});",
  "[0].map((i) => i)\n.map(() => (W))\n.map(() => (W));",
  "setTimeout(() => (W), N);",
  "Promise.resolve().then(() => {\nS\n});",
  "(async () => {\nW;\nawait sleep(N);\nS\n})();",
  "(async () => {\n«$a = await sleep(N)¦a»;\n})();",
  "(async () => {\n«$table.inner['k ' + (N % 2)] = await sleep(N)¦table»;\n})();",
  "{ const in_@table = $table.inner;\n«in_@table.z = N¦table»; }",
  "{ const { inner: in_@table } = $table; «in_@table.deep.pop()¦table»; }",
  // These variables only have the names of fields.
  "{ let @a = 0; @a++; }",
  "for (let @b = 0; @b < 2; @b++);",
  "((@a) => (@a = N))(0);",
];

const initial = {
  a: "0",
  b: "1",
  text: '""',
  list: "[]",
  map: "new Map()",
  set: "new Set()",
  table: "{ inner: { deep: [] } }",
  timer: "null",
  callback: "null",
};

const each = (format: (name: string, value: string) => string, from = 0, to?: number) =>
  Object.entries(initial)
    .slice(from, to)
    .map(([name, value]) => format(`@${name}`, value))
    .join("\n");
const fields = (prefix = "", from = 0, to?: number) =>
  each((name, value) => `${prefix}${name} = ${value};`, from, to);
const properties = each((name, value) => `${name}: ${value},`);
const starts = (value: string) =>
  `export function start() {\nconst it = ${value};\nreturn () => it.step();\n}`;

/** How a program refers to a field, and its text, in which `start` returns a function for BODY. */
const styles: readonly (readonly [string, string])[] = [
  ["this.", `class Node {\n${fields()}\nstep() {\nBODY\n}\n}\n${starts("new Node()")}`],
  ["this.#", `class Node {\n${fields("#")}\nstep() {\nBODY\n}\n}\n${starts("new Node()")}`],
  [
    "this.",
    `class Base {\nconstructor(public @a: number, protected @b = 1) {}\n}
class Node extends Base {\n${fields("private ", 2)}\nstep = () => {\nBODY\n};\n}
${starts("new Node(0)")}`,
  ],
  [
    "this.",
    `function Base() {\n${fields("this.", 0, 4)}\n}
function Node() {\nBase.call(this);\n${fields("this.", 4)}\n}
Node.prototype = Object.create(Base.prototype);
Node.prototype.step = function () {\nBODY\n};\n${starts("new Node()")}`,
  ],
  ["this.", starts(`{\n${properties}\nstep() {\nBODY\n},\n}`)],
  [
    "this.",
    `const methods = {\nstep() {\nBODY\n},\n};
${starts(`Object.assign(Object.create(methods), {\n${properties}\n})`)}`,
  ],
  ["", `export const start = () => {\n${fields("let ")}\nreturn () => {\nBODY\n};\n};`],
  ["", `${fields("let ")}\nexport const start = () => function () {\nBODY\n};`],
  [
    "state.",
    `function create(state) {\nreturn { step() {\nBODY\n} };\n}
${starts(`create({\n${properties}\n})`)}`,
  ],
];

/** Matches the name of a field, which ends with the number of its program. */
export const fieldPattern = new RegExp(`(?:${Object.keys(initial).join("|")})_\\d+`);

/** Every second program is compiled by tsc, which turns #private fields into WeakMaps. */
export const isCompiled = (seed: number) => seed % 2 === 1;

export function generateProgram(seed: number): { plain: string; printing: string } {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  const below = (limit: number) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const pick = (list: readonly string[]) => list[below(list.length)]!;
  const expand = (text: string): string =>
    text.replaceAll(/\b[WSCN]\b/g, (symbol) => {
      if (symbol === "N") return `number(${1 + below(20)})`;
      return expand(symbol === "C" ? "N % 2" : pick(symbol === "W" ? writes : statements));
    });
  const [prefix, frame] = styles[seed % styles.length]!;
  const template = `import { number, say, sleep } from "./support.mjs";\n${frame}\n`
    .replace("BODY", () => expand("S\n".repeat(6)))
    // tsc compiles `this.#a ??= b` to a write that always happens.
    .replaceAll("‹$text === null", (test) =>
      isCompiled(seed) && /#/.test(prefix) ? "‹true" : test,
    )
    .replaceAll(/\$(?=[a-z])/g, `${prefix}@`)
    .replaceAll(/@(\w+)/g, `$1_${seed}`);
  const render = (isPrinting: boolean) => {
    let text = template;
    for (let last = ""; last !== text; ) {
      last = text;
      text = text.replace(/[«‹]([^«‹»›]*)[»›]/, (whole, inner: string, offset: number) => {
        const parts = inner.split("¦");
        const [condition, write, ...names] = whole[0] === "«" ? ["true", ...parts] : parts;
        if (!isPrinting) return write!;
        const line = text.slice(0, offset).split("\n").length;
        const values = names.map((name) => `${name}_${seed}: ${prefix}${name}_${seed}`);
        return `say(${line}, ${condition}, (${write}), { ${values.join(", ")} })`;
      });
    }
    return text;
  };
  return { plain: render(false), printing: render(true) };
}

/** The module that the programs import. */
export const support = `
export const number = (limit) => Math.floor(Math.random() * (limit + 1));
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms, ms));
function plain(_, value) {
  if (typeof value === "function") return "<function, not read>";
  if (value?.unref) return "<Timeout, not read>";
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}
export function say(line, hasWritten, result, fields) {
  for (const [name, value] of hasWritten ? Object.entries(fields) : []) {
    // A log cuts its lines at 4 KB.
    const parts = JSON.stringify([line, name, value], plain).match(/.{1,3000}/g);
    for (const [i, part] of parts.entries()) console.log((i ? "continued " : "wrote ") + part);
  }
  return result;
}`;

/** Returns a Raft each of whose servers runs each program three times. */
export const raftWith = (files: readonly string[]) => `
import { makeRaft as makeBuiltIn } from "@raft-stress/raft";
${files.map((file, i) => `import { start as start${i} } from "./${file}";`).join("\n")}
export function makeRaft(env) {
  for (const start of [${files.map((_, i) => `start${i}`)}]) {
    const step = start();
    for (const ms of [10, 15, 100]) setTimeout(step, ms);
  }
  return makeBuiltIn(env);
}`;
