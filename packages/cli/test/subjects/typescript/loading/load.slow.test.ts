import { join } from "node:path";
import type { Job } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { project } from "../../../../../system/test/support/project.ts";
import { bundleRaft } from "../../../../../typescript/src/loading/bundle.ts";
import { RaftThread } from "../../../../testing/raft-thread.mjs";
import { fileOf, jobsOf, runAll } from "../../../support/rafts.ts";

type Files = Readonly<Record<string, string>>;

/** Executes runs of the first file in one thread. Returns their logs. */
async function logsOf(files: Files, jobs: readonly Job[] = jobsOf("TestBasicAgree2B", [1])) {
  const file = join(project(files), Object.keys(files)[0]!);
  const results = await runAll(await bundleRaft(file, file), jobs, { archive: true });
  return results.map(({ log }) => log!);
}

/** Loads the first file in a worker thread. Returns how that ends. */
async function loadEndOf(files: Files) {
  const file = join(project(files), Object.keys(files)[0]!);
  const thread = new RaftThread({ raft: await bundleRaft(file, file) });
  try {
    return await thread.load();
  } finally {
    await thread.close();
  }
}

const importBuiltIn = 'import { makeRaft as builtIn } from "@raft-stress/raft";';

describe("a package that needs what the simulation lacks", () => {
  const packages = {
    "node_modules/logger/index.js": 'exports.open = () => require("@scope/threads").start();',
    "node_modules/@scope/threads/index.js":
      'exports.start = () => new (require("node:worker_threads").Worker)("unused.js");',
  };
  const why = new RegExp(
    "^cannot be simulated: the package @scope/threads, which logger uses, called new " +
      "worker_threads.Worker.* logger at .*raft.js:2:",
  );

  it.each([
    ["while the Raft is loaded", "open(); export const makeRaft = builtIn;"],
    [
      "even if makeRaft catches the error",
      "export const makeRaft = (env) => { try { open(); } catch {} return builtIn(env); };",
    ],
  ])("is named %s", async (_, code) => {
    const text = `${importBuiltIn} import { open } from "logger";\n${code}`;
    const end = await loadEndOf({ "raft.js": text, ...packages });
    expect(end).toMatchObject({ type: "notLoaded", why: expect.stringMatching(why) });
  });

  it("ends the runs instead of failing one", async () => {
    const text = `${importBuiltIn} import { open } from "logger";
      export const makeRaft = (env) => (setTimeout(() => open(), 50), builtIn(env));`;
    await expect(logsOf({ "raft.js": text, ...packages })).rejects.toThrow(
      "the package @scope/threads",
    );
  });
});

it("fails the run for a stream's unhandled error in makeRaft, without our frames", async () => {
  const [log] = await logsOf({
    "raft.js": `${importBuiltIn} import fs from "node:fs";
      export const makeRaft = (env) => (fs.createReadStream("missing"), builtIn(env));`,
  });
  expect(log).toMatch(/FAILED: S0 threw .*ENOENT/);
  expect(log).not.toContain("node_modules");
});

describe("a Raft is loaded", () => {
  const asModule = `${importBuiltIn} export const makeRaft = (env) => builtIn(env);`;
  const oddDirectory = process.platform === "win32" ? "a # directory%" : "a * directory?";
  const asCommonJs = 'const { makeRaft } = require("@raft-stress/raft");';

  it.each([
    ["raft.mjs", asModule],
    ["raft.mjs", 'export { makeRaft as default } from "@raft-stress/raft";'],
    [
      "raft.cts",
      'import raft = require("@raft-stress/raft");\nexport = (env: any) => raft.makeRaft(env);',
    ],
    ["raft.cjs", `#!/usr/bin/env node\n${asCommonJs} exports.makeRaft = makeRaft;`],
    ["raft.cjs", `${asCommonJs} module.exports = makeRaft;`],
    [`${oddDirectory}/raft with spaces (and more).tsx`, asModule.replace("(env)", "(env: any)")],
  ])("from %s", async (name, text) => {
    expect(await loadEndOf({ [name]: text })).toMatchObject({ type: "done" });
  });

  it("with all features of TypeScript and of packages", async () => {
    const [log] = await logsOf({
      "src/raft.ts": `
        import type { MakeRaft, RaftEnv } from "@raft-stress/raft";
        ${importBuiltIn}
        import { basename } from "node:path";
        import { fromEsm } from "esm-dep";
        import cjs from "cjs-dep";
        import config from "./config.json";
        import { plain } from "./plain.js";
        import { aliased } from "~/aliased";
        enum Role { Follower, Leader = "lead" }
        namespace Tools { export const twice = (n: number) => 2 * n; }
        function logged(_target: object, _name: string, descriptor: PropertyDescriptor) {
          descriptor.enumerable = true;
        }
        class Greeting<T extends object = {}> {
          declare never: string;
          constructor(private readonly env: RaftEnv, protected made?: T) {}
          @logged log(): void {
            const parts = [Role.Follower, Role[0], Role.Leader, Tools.twice(4), fromEsm,
              cjs, config.name, plain, aliased];
            const names = [basename(import.meta.url), basename(__dirname)];
            this.env.log("INFO", [...parts, ...names].join(" ") satisfies string);
          }
        }
        export const makeRaft: MakeRaft = (env) => {
          new Greeting(env).log();
          void import("node:os").then(({ EOL }) => env.log("INFO", "late " + typeof EOL));
          return builtIn(env)!;
        };`,
      "src/config.json": '{ "name": "configured" }',
      "src/plain.ts": "export const plain: string = 'plain';",
      "src/aliased.ts": "export const aliased = 7;",
      "tsconfig.json": `{ // with a comment
        "compilerOptions": { "baseUrl": ".", "paths": { "~/*": ["src/*"] },
        "experimentalDecorators": true, } }`,
      "node_modules/esm-dep/package.json":
        '{ "type": "module", "exports": { "import": "./index.mjs" } }',
      "node_modules/esm-dep/index.mjs": "export const fromEsm = 'esm';",
      "node_modules/cjs-dep/package.json": '{ "main": "main.js" }',
      "node_modules/cjs-dep/main.js":
        "var own = module; leaked = own.require('util').types.isMap(new Map());" +
        "module.exports = 'cjs' + leaked;",
    });
    expect(log).toMatch(
      /INFO S2 #\d+ 0 Follower lead 8 esm cjstrue configured plain 7 raft\.ts src\n/,
    );
    expect(log).toMatch(/INFO S0 #\d+ late string\n/);
  });
});

describe("a Raft that cannot be used is reported before the first run", () => {
  const raft =
    "start() {}, getState: () => ({ term: 0, isLeader: false }), snapshot() {}, kill() {}, " +
    "handlers: {}";

  it.each([
    [
      "no export",
      "const makeRaft = 1;",
      "has no function makeRaft among its exports, and no function as its default export: it " +
        "exports nothing",
    ],
    [
      "a number",
      "export const makeRaft = 5;",
      "exports makeRaft as a number, not as a function that makes a Raft",
    ],
    [
      "a promise",
      "export const makeRaft = Promise.resolve();",
      "exports makeRaft as a promise, not as a function that makes a Raft",
    ],
    [
      "a class",
      "export default class MyRaft { static made = new MyRaft(); }",
      "exports default as a class: export a function that makes one, such as (env) => new " +
        "MyRaft(env)",
    ],
    [
      "a throw",
      "const f = () => {\n  throw new RangeError('one\\ntwo');\n};\nf();",
      /^cannot be loaded: RangeError: one \(.*raft\.ts:2:9\)$/,
    ],
    ["a thrown text", "throw 'tantrum';", "cannot be loaded: it threw 'tantrum'"],
    [
      "a rejection",
      "void Promise.reject(new Error('later'));\nexport const makeRaft = () => {};",
      /^cannot be loaded: Error: later \(.*raft\.ts:1:21\)$/,
    ],
    [
      "a computed require",
      "const name = './x' + 1;\nrequire(name);",
      /^cannot be loaded: Error: Cannot find module '\.\/x1' \(.*raft\.ts:2:1\)$/,
    ],
    [
      "no Raft",
      "export const makeRaft = () => {};",
      "does not implement the required interface: MakeRaft must return a Raft, got undefined",
    ],
    [
      "no kill()",
      `export const makeRaft = () => ({ ${raft}, kill: 1 });`,
      "does not implement the required interface: MakeRaft must return a Raft with " +
        "a method kill(), got number",
    ],
    [
      "a promise that waits for a message",
      `export const makeRaft = (env) => env.peers[1].call("Ping", 1).then(() => ({ ${raft} }));`,
      /^does not implement .*: MakeRaft returned a promise that is still pending/,
    ],
  ])("%s", async (_, text, why) => {
    const end = await loadEndOf({ "raft.ts": text });
    expect(end).toEqual({
      type: "notLoaded",
      why: typeof why === "string" ? why : expect.stringMatching(why),
    });
  });

  it("but if makeRaft throws, the runs fail", async () => {
    const text = "export const makeRaft = () => { throw new Error('today'); };";
    expect(await loadEndOf({ "raft.ts": text })).toEqual({ type: "done", userTests: [] });
  });
});

describe("module-level state is new for each server at each boot, in every run of a thread", () => {
  /** The lab-style Raft has no module-level state, so only `declarations` are tested. */
  const counting = (declarations: string, number: string) => `
    import { LabRaft } from ${JSON.stringify(fileOf("examples/lab-style/raft.ts"))};
    ${declarations}
    export const makeRaft = (env) => {
      env.log("INFO", "number " + ${number});
      return new LabRaft(env);
    };`;

  it.each([
    ["a counter", "let n = 0;", "++n"],
    ["a cache", "const cache = new Map();", "cache.set({}, 1).size"],
    [
      "a private static field",
      "class Id { static #n = 0; static next() { return ++Id.#n; } }",
      "Id.next()",
    ],
    [
      "a symbol of a class",
      "const key = 'k'; class Count { next() { return (this.constructor[key] ??= new " +
        "Set()).add({}).size; } }",
      "new Count().next()",
    ],
  ])("%s", async (_, declarations, number) => {
    const jobs = [...jobsOf("TestReElection2A", [1, 2]), ...jobsOf("TestPersist12C", [3])];
    const logs = await logsOf({ "raft.mjs": counting(declarations, number) }, jobs);
    const numbers = logs.flatMap((log) =>
      [...log.matchAll(/INFO S\d #\d+ number (\d+)/g)].map(([, n]) => n),
    );
    expect(new Set(numbers)).toEqual(new Set(["1"]));
    expect(numbers.length).toBeGreaterThan(3 * 3 + 3);
  });
});

describe("names and positions are those of the sources", () => {
  it("in stacks", async () => {
    const files = {
      "raft.ts": `import { Vote } from "./vote";
interface Unused { readonly a: number }

export function makeRaft() {
  return Vote.make().fail();
}
`,
      "vote.ts": `type Also = string;
export class Vote { static make() { return new Vote(); } fail(): never { throw new Error("no"); } }
`,
    };
    const [log] = await logsOf(files);
    const stack = /\n {6}Error: no\n((?: {10}at .*\n)+)/.exec(log!)?.[1];
    expect(stack?.replaceAll(/\(.*[\\/]/g, "(")).toBe(
      "          at Vote.fail (vote.ts:2:80)\n          at makeRaft (raft.ts:5:22)\n",
    );
  });

  it("without a change of what the code does", async () => {
    const [log] = await logsOf({
      "raft.mjs": `${importBuiltIn}
        class Vote {
          static usual = { _Vote: "_Vote" };
          static with(own) { return { ...Vote.usual, ...own, name: Vote.name }; }
        }
        const text = \`\nvar __commonJS = 1\n{ exports: {} }\`;
        export const makeRaft = (env) => {
          env.log("INFO", JSON.stringify(Vote.with({ end: text.slice(-15) })));
          return builtIn(env);
        };`,
    });
    expect(log).toContain('{"_Vote":"_Vote","end":"{ exports: {} }","name":"Vote"}');
  });

  it("in code", async () => {
    const [log] = await logsOf({
      "raft.mjs": `${importBuiltIn}
        class Vote { static make() { return new Vote(); } }
        export const makeRaft = (env) => {
          const { filename } = import.meta;
          const names = [Vote.make().constructor.name, filename, import.meta.resolve("dep")];
          env.log("INFO", names.join(" "));
          return builtIn(env);
        };`,
      "node_modules/dep/index.js": "",
    });
    expect(log).toMatch(
      / INFO S0 #\d+ Vote (?:\w:)?[\\/].*[\\/]raft\.mjs file:.*\/dep\/index\.js\n/,
    );
  });
});
