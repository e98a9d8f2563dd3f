// What `logs` shows of TypeScript code. generated.slow.test.ts covers the statements that write.
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { type Line, runToAsk } from "../support/ask.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const parts = `export class Tally {
  side = "none";
  #timer;
  count(isEven) {
    if (isEven) this.side = "even";
    else this.side = "odd";
    this.#timer = setTimeout(() => {}, 1);
    this.#timer = setTimeout(() => {}, 1);
    new Draft().finish();
  }
}
export function Classic() { this.beats = 0; }
Classic.prototype.step = function () { var self = this; this.beats += 1; self.steps = 1; };
export class Settings { limit = 5; }
class Draft {
  finish() { this.isFinished = true; }
}
export const counters = [0, 1].map(() => () => {
  let calls = 0;
  return () => calls++;
});
export function constant() {
  const ceiling = 7;
  return () => ceiling;
}
export class Stub {
  constructor(send) { this.send = send; }
  post(...args) { return this.request(...args); }
  request(...args) { return this.retry(...args); }
  retry(...args) { return this.send(...args); }
}
export class Cell { value = 0; }
class Idle { naps = 1; }
class Busy { tasks = 2; }
export class Owner {
  constructor(cell) { this.twin = this.ballot = cell; this.mood = new Idle(); }
  work() { this.ballot.value = 3; this.mood = new Busy(); }
}
export class Walker {
  paces = 0;
  pace() { return ++this.paces; }
  async paceLater() { await 0; this.pace(); }
  async walk() {
    do
      this.pace();
    while (this.pace() < 4);
    Math.max(this.pace(),
      this.pace());
    await this.paceLater();
    await this.paceLater();
  }
}`;

/** The output of tsc without a source map, with its helper shortened. */
const compiled = `var __classPrivateFieldSet = function (receiver, state, value) {
    return state.set(receiver, value), value;
};
var _Vault_secret;
export class Vault {
    constructor() { _Vault_secret.set(this, 0); }
    hide() { __classPrivateFieldSet(this, _Vault_secret, 42, "f"); }
}
_Vault_secret = new WeakMap();`;

const example = (name: string) => readFileSync(fileOf(`examples/existing/${name}.ts`), "utf8");

/** The Raft of the example, in a directory, with an adapter that has some objects of its own. */
const projectWith = (directory: string) =>
  project({
    ...Object.fromEntries(["node", "store"].map((it) => [`${directory}/${it}.ts`, example(it)])),
    "parts.mjs": parts,
    "vault.mjs": compiled,
    "node_modules/merge/index.js": "exports.merge = (to, from) => void Object.assign(to, from);",
    "adapter.ts": example("raft")
      .replaceAll('"./', `"./${directory}/`)
      .replace("send: adapter.send,", "send: (...args) => stub.post(...args),")
      .replace("  const node =", "  const stub = new Stub(adapter.send); const node =")
      .replace(/^.*/, 'import { Stub } from "./parts.mjs";'),
    "raft.mjs": `import { merge } from "merge";
      import { makeRaft as make } from "./adapter.ts";
      import { Classic as Old, constant, counters, Settings, Tally } from "./parts.mjs";
      import { Cell, Owner, Walker } from "./parts.mjs";
      import { Vault } from "./vault.mjs";
      export function makeRaft(env) {
        const [tally, classic, vault] = [new Tally(), new Old(), new Vault()];
        // With globals of these names, the bundler renames the function and the variable.
        env.log("TEST", typeof Classic + typeof self);
        const count = counters.map((create) => create());
        new Settings(), constant();
        const owner = new Owner(new Cell());
        setTimeout(() => owner.work(), 50);
        setTimeout(() => (tally.count(false), classic.step(), vault.hide(), count[1]()), 50);
        setTimeout(() => merge(classic, { merged: 1 }), 60);
        const walker = new Walker();
        setTimeout(() => void walker.walk(), 50);
        return make(env);
      }`,
  });

describe("a Raft of the user", () => {
  let asked: Awaited<ReturnType<typeof runToAsk>>;
  let whole: Awaited<ReturnType<typeof asked.record>>;
  beforeAll(async () => {
    asked = await runToAsk(projectWith("src"), "TestPersist12C");
    whole = await asked.record();
  });
  const writesOf = (field: string) =>
    whole.ask<Line>({ field }).filter(({ server }) => server === "S0");
  const firstLines = (writes: readonly Line[]) =>
    writes
      .filter(({ atMs }) => atMs <= 60)
      .map(({ text, stack }) => `${text} ${stack[0] ?? ""}`.trim());

  it.each([
    ["side", ['this.side = "odd" (was "none") parts.mjs:6']],
    ["beats", ["this.beats = 1 (was 0) parts.mjs:13"]],
    ["ballot", ["this.ballot.value = 3 (was 0) parts.mjs:37"]],
    ["mood", ["this.mood = {tasks:2} (was {naps:1}) parts.mjs:37"]],
    ["calls", ["parts:18#2.calls = 1 (was 0) parts.mjs:20"]],
    ["secret", ["this.#secret = 42 (was 0) vault.mjs:7"]],
    ["merged", ["Classic.merged = 1, by a line that is not recorded"]],
    [
      "#timer",
      [
        "this.#timer = <Timeout, not read> (was undefined) parts.mjs:7",
        "this.#timer = <Timeout, not read> parts.mjs:8",
      ],
    ],
  ])("shows the writes of %s", (field, expected) => {
    expect(firstLines(writesOf(field)).slice(-expected.length)).toEqual(expected);
  });

  it.each([
    ["self.steps", ["self.steps = 1 parts.mjs:13"]],
    ["limit", ["Settings.limit = 5, after its start"]],
    ["ceiling", ["constant.ceiling = 7, after its start"]],
    ["isFinished", ["this.isFinished = true parts.mjs:16"]],
  ])("records the writes of %s for a question that names it", async (field, expected) => {
    const writes = await asked.json("--field", field, "--servers", "0");
    expect(firstLines(writes).slice(-1)).toEqual(expected);
  });

  it("tells apart the callers of one write, in a loop, a statement and after awaits", () => {
    const callers = writesOf("paces")
      .filter(({ atMs, stack }) => atMs <= 60 && stack[0] === "parts.mjs:41")
      .map(({ stack }) => stack.findLast((place) => place.startsWith("parts.mjs")));
    expect(callers).toEqual([45, 46, 45, 46, 47, 48, 49, 50].map((line) => `parts.mjs:${line}`));
  });

  it("shows the caller of a stub", () => {
    const { stack } = whole.ask<Line>({ topics: ["SEND"] })[0]!;
    expect(stack.slice(0, 3)).toEqual(["parts.mjs:30", "parts.mjs:29", "parts.mjs:28"]);
    expect(stack).toContain("src/node.ts:129");
  });

  it("takes from state() only what its objects do not hold", async () => {
    const { fields } = (await asked.json("--state", "end"))[0]!;
    expect(fields).toHaveProperty(["raft.lastIndex"]);
    expect(fields).not.toHaveProperty(["raft.commitIndex"]);
    expect(fields).not.toHaveProperty(["constant.ceiling"]);
  });

  it("has the same commits as a Raft in node_modules, whose state() reports them", async () => {
    const commitsIn = (writes: readonly Line[]) => {
      const commits = writes.flatMap(({ event, server, changes }) =>
        changes.flatMap(({ field, value }) =>
          field.endsWith(".commitIndex") && value !== 0
            ? [[`${event} ${server}`, value] as const]
            : [],
        ),
      );
      return new Map(commits);
    };
    const own = commitsIn(whole.ask({ field: "commitIndex" }));
    expect(own.size).toBeGreaterThan(10);
    const library = await runToAsk(projectWith("node_modules/raft"), "TestPersist12C");
    expect(commitsIn(await library.json("--field", "commitIndex"))).toEqual(own);
  });

  it("answers each question as a recording of the whole run does", async () => {
    const all = whole.ask<Line>();
    const { event } = all[Math.floor(0.8 * all.length)]!;
    expect(event).toBeGreaterThan(450);
    const around = await asked.json("--around", `${event}`);
    const isNear = (it: Line) => around[0]!.event <= it.event && it.event <= around.at(-1)!.event;
    expect(around).toEqual(all.filter(isNear));
    expect(await asked.json("--topics", "SEND")).toEqual(all.filter((it) => it.topic === "SEND"));
    expect(await asked.json("--grep", "(was 1)")).toEqual(
      all.filter(({ text }) => text.includes("(was 1)")),
    );
    expect(await asked.json("--grep", "store.ts:57")).toEqual(
      all.filter(({ stack }) => stack.includes("src/store.ts:57")),
    );
    const writesTerm = ({ changes }: Line) =>
      changes.some(({ field }) => field === "FileStore.term");
    expect((await asked.json("--field", "FileStore.term")).filter(writesTerm)).toEqual(
      all.filter(writesTerm),
    );
  });
});

it("shows the line of an exception", async () => {
  const cwd = project({
    "raft.mjs": `import { makeRaft as make } from "raft-stress/raft";
      export function makeRaft(env) {
        setTimeout(() => env.missing.field, 50);
        return make(env);
      }`,
  });
  await execute(["--raft", "raft.mjs", "TestInitialElection2A", "-n", "1", "-o", "logs"], { cwd });
  const { stdout } = await execute(
    ["logs", "logs/TestInitialElection2A_0.log", "--topics", "ERRO"],
    {
      cwd,
    },
  );
  expect(stdout).toMatch(/ERRO .*TypeError.* at raft\.mjs:3$/m);
});
