import { describe, expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { bundleRaft } from "../../src/loading/bundle.ts";

async function isStateless(module: string): Promise<boolean> {
  const cwd = project({
    "raft.ts": module,
    "other.ts": "export const limit = 5; export class Log {}",
  });
  return (await bundleRaft(`${cwd}/raft.ts`, "raft.ts")).isStateless;
}

const uses = (expression: string) => `export const makeRaft = (env: any) => ${expression};`;

describe("a bundle without state", () => {
  it.each([
    ["functions", `function majority(n) { return n >> 1; } ${uses("majority(env.peers.length)")}`],
    [
      "a class that names itself",
      `class A { static make() { return new A(); } } ${uses("A.make()")}`,
    ],
    [
      "a subclass",
      `class A extends Error { #n = 0; count() { return this.#n++; } } ${uses("new A()")}`,
    ],
    ["literals", `const a = 2 * 50, b = -a, c = \`\${a} ms\`; ${uses("[a, b, c]")}`],
    [
      "records that are read",
      `const t = { min: 1 }, l = [1]; ${uses("{ const { min } = t; return l[min]; }")}`,
    ],
    ["an enum", `enum Role { Follower, Leader } ${uses("Role[env.me]")}`],
    [
      "Node's modules",
      `import fs, { constants } from "node:fs"; ${uses("fs.statSync(constants.x)")}`,
    ],
    ["another file", `import { limit, Log } from "./other"; ${uses("[limit, new Log()]")}`],
    [
      "inner variables of the same name",
      `const log = [1]; ${uses("{ let log = 1; log++; return log; }")}`,
    ],
  ])("has %s", async (_, module) => {
    expect(await isStateless(module)).toBe(true);
  });
});

describe("a bundle with state", () => {
  it.each([
    ["a variable that is assigned", `let n = 0; ${uses("++n")}`],
    [
      "an assignment in a pattern",
      `let n = 0; ${uses("{ [{ n }] = env; ({ a: n = 1 } = env); return n; }")}`,
    ],
    ["a record that is written to", `const r = { n: 0 }; ${uses("r.n++")}`],
    [
      "a record that is passed to a function",
      `const r = { n: 0 }; ${uses("Object.assign(r, env)")}`,
    ],
    ["an array that is pushed to", `const l = []; ${uses("l.push(env)")}`],
    ["a cache", `const cache = new Map(); ${uses("cache.set(env, 1).size")}`],
    [
      "a static field",
      "class A { static n = 0; next() { return (this.constructor as any).n++; } } " +
        `${uses("new A().next()")}`,
    ],
    [
      "a private static field",
      `class A { static #n = 0; static next() { return A.#n++; } } ${uses("A.next()")}`,
    ],
    [
      "a static getter",
      'class A { static get shared() { return Object.defineProperty(this, "shared", { value: ' +
        `[] }); } } ${uses("A")}`,
    ],
    ["a property of a function", `function f() {} f.calls = 0; ${uses("f")}`],
    ["a changed module of Node", `import fs from "node:fs"; ${uses("(fs.statSync = env)")}`],
    ["a statement", `if (process.env.X) console.log("x"); ${uses("1")}`],
    ["a call", `const start = Date.now(); ${uses("start")}`],
    ["a regular expression, which has a lastIndex", `const word = /a/g; ${uses("word.test(env)")}`],
  ])("has %s", async (_, module) => {
    expect(await isStateless(module)).toBe(false);
  });
});
