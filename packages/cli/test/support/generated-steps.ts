// Generates small TypeScript programs that decide and compute in the ways that real code does.
//
// Each program has two texts with the same lines. The printing one prints each line, comparison and
// local variable as it executes them. The plain one is recorded.

/**
 * `§` begins a statement in a list, and `¶` one that is the body of another. `«a¦<¦b»` compares,
 * `⟦x++¦x⟧` assigns x, and `‹x›` follows the declaration of x; `‹x¦2›` if that is two lines above.
 * S is a statement, C a condition, E an expression, and N a random number.
 */
const statements = [
  "§⟦x = E¦x⟧;",
  "§⟦y += E¦y⟧;",
  "§⟦x++¦x⟧;",
  "§⟦--y¦y⟧;",
  "§⟦[x, y] = [y, E]¦x¦y⟧;",
  "{ §const z = E; ‹z› }",
  "{\n§const [p, q] =\n[E,\nE]; ‹p¦2›‹q¦2›\n}",
  "{\n§const { v: z = 7 } = { v: E }; ‹z›\n§const text = 't' + z; ‹text›\n}",
  "{ §const holds = C; ‹holds› }",
  "§if (C) ¶⟦x = N¦x⟧;",
  "§if (C)\n¶⟦x = N¦x⟧;\nelse\n¶⟦y = N¦y⟧;",
  "§if (C) {\nS\n} else {\nS\n}",
  "§if (C)\n¶⟦x = N¦x⟧;\nelse if (¶C)\n¶⟦y = N¦y⟧;\nelse if (¶C) ¶⟦x++¦x⟧;\nelse ¶⟦y++¦y⟧;",
  "§if (C)\n{\nS\n}\nelse if (¶C)\n{\nS\n}",
  "§if (C &&\nC) {\nS\n}",
  "§for (let i = 0; «i¦<¦2»; i++) { ‹i›\nS\n}",
  "§for (const k of [3, 4, 5]) { ‹k›\n§if («k¦===¦4») {\n§continue;\n}\nS\n}",
  "§outer@: for (const a of [0, 1]) { ‹a›\n§for (const b of [0, 1]) { ‹b›\n" +
    "§if («a¦<¦b») {\n§break outer@;\n}\n}\n}",
  "{\n§let n = 2; ‹n›\n§while («n¦>¦0») {\n§⟦n--¦n⟧;\nS\n}\n}",
  "{\n§let n = 0; ‹n›\n§do {\n§⟦n++¦n⟧;\n} while («n¦<¦2»);\n}",
  "§switch (N % 3) {\ncase 0:\nS\n§break;\ncase 1:\nS\ndefault:\nS\n}",
  "try {\n§if (C) {\n§throw 1;\n}\nS\n} catch {\nS\n} finally {\nS\n}",
  "§[6, 7].forEach(() => {\n§const w = N; ‹w›\n});",
  "§⟦x = await sleep(1 + N % 3)¦x⟧;",
  "§⟦y = await this.later(N)¦y⟧;",
  "§for await (const g of items()) { ‹g›\nS\n}",
  "§if («x¦>¦18») {\n§return;\n}",
];

const conditions = [
  "«E¦<¦E»",
  "«x¦>=¦y»",
  "«this.field¦!==¦N»",
  "«'a'¦===¦'ab'[N % 2]»",
  "(C || C)",
  "(C && C)",
  "!(«y¦<=¦N»)",
];

const expressions = ["N", "x", "y", "N + x", "this.half(N)", "(C ? N : y)", "this.table?.[N % 2]"];

const frame = `import { A, C, L, V, number, sleep } from "./support.mjs";
async function* items() {
§yield 1;
§await sleep(1);
§yield 2;
}
export class Program {
field = 3;
table = [8, 9];
half(of: number): number {
§if («of¦<¦4») {
§return of;
}
§const rest = of >> 1; ‹rest›
§return rest;
}
async later(value: number) {
§const before = this.half(value); ‹before›
§await sleep(2);
§return before;
}
async run() {
§let x = 0, y = 1; ‹x›‹y›
BODY
}
}
`;

export interface Program {
  readonly plain: string;
  readonly printing: string;
  /** The lines in which a statement begins. */
  readonly lines: ReadonlySet<number>;
}

export function generateSteps(seed: number): Program {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  const below = (limit: number) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  let labels = 0;
  const expand = (text: string, depth: number): string =>
    text.replaceAll("@", `${labels++}`).replaceAll(/\b[SCEN]\b/g, (symbol) => {
      if (symbol === "N") return `number(${1 + below(20)})`;
      const list = { S: statements, C: conditions, E: expressions }[symbol]!;
      return expand(list[below(depth > 2 ? 3 : list.length)]!, depth + 1);
    });
  const template = frame.replace("BODY", () => expand("S\n".repeat(6), 0));
  const lines = new Set<number>();
  const render = (isPrinting: boolean) => {
    let text = template;
    for (let last = ""; last !== text; ) {
      last = text;
      text = text.replace(/[§¶]|[«⟦‹]([^«⟦‹»⟧›]*)[»⟧›]/, (whole, inner = "", offset: number) => {
        const line = text.slice(0, offset).split("\n").length;
        const [first, ...rest] = (inner as string).split("¦");
        const at = `${seed}, ${line - (whole[0] === "‹" ? Number(rest[0] ?? 0) : 0)}`;
        if (inner === "") lines.add(line);
        const texts = {
          "§": ["", `L(${at}); `],
          "¶": ["", `L(${at}), `],
          "«": [[first, ...rest].join(" "), `C(${at}, ${first}, "${rest[0]}", ${rest[1]})`],
          "⟦": [first!, `A(${at}, ${first}, { ${rest} })`],
          "‹": ["", `V(${at}, { ${first} });`],
        };
        return texts[whole[0] as keyof typeof texts][+isPrinting]!;
      });
    }
    return text;
  };
  return { plain: render(false), printing: render(true), lines };
}

/** The module that the programs import. */
export const stepSupport = `
export const number = (limit) => Math.floor(Math.random() * (limit + 1));
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms, ms));
const say = (...parts) => console.log("ran " + JSON.stringify(parts));
export const L = (seed, line) => say(seed, line);
export function V(seed, line, values) {
  for (const [name, value] of Object.entries(values)) say(seed, line, [name, value]);
}
export const A = (seed, line, _, values) => V(seed, line, values);
export function C(seed, line, a, operator, b) {
  const results = { "<": a < b, "<=": a <= b, ">": a > b, ">=": a >= b };
  Object.assign(results, { "===": a === b, "!==": a !== b });
  say(seed, line, [a, b, results[operator]]);
  return results[operator];
}`;

/** Returns a Raft whose first server runs each program once. */
export const raftRunning = (files: readonly string[]) => `
import { makeRaft as makeBuiltIn } from "@raft-stress/raft";
${files.map((file, i) => `import { Program as P${i} } from "./${file}";`).join("\n")}
export function makeRaft(env) {
  for (const Program of env.me === 0 ? [${files.map((_, i) => `P${i}`)}] : []) {
    const program = new Program();
    setTimeout(program.run.bind(program), 10);
  }
  return makeBuiltIn(env);
}`;
