// packages/go-labs/test/restructure.slow.test.ts compares the runs of real binaries.
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { cacheDirectory } from "../src/build/cache.ts";
import type {} from "../src/wasm/host/web-assembly.ts";
import { WasmModules } from "../src/wasm/modules.ts";
import { ops } from "../src/wasm/restructure/encoding.ts";
import { restructure } from "../src/wasm/restructure/module.ts";
import { goLikeModule, usedBytes } from "./support/go-like-wasm.ts";

function randomOf(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

/** Returns all that `main` does, until it returns or has called the host 60 times. */
function behaviourOf(module: WebAssembly.Module, entry: number, seed: number) {
  const random = randomOf(seed);
  const calls: number[] = [];
  const call = (argument: number) => {
    if (calls.push(argument) > 60) throw new Error("enough");
    return Number(random(3) === 0);
  };
  const { exports } = new WebAssembly.Instance(module, { host: { call } });
  const memory = Buffer.from(exports.mem.buffer, 0, usedBytes);
  for (let at = 0; at < usedBytes; at++) memory[at] = random(256);
  let result: unknown;
  try {
    result = Reflect.get(exports, "main")(entry);
  } catch (error) {
    result = String(error);
  }
  return { calls: calls.join(), result, memory: memory.toString("hex") };
}

it("keeps the behaviour of functions with random jumps, at each point of resumption", () => {
  const results = new Set<unknown>();
  for (let seed = 1; seed <= 300; seed++) {
    const { bytes, entries } = goLikeModule(randomOf(seed * 7919));
    const rewritten = restructure(bytes);
    expect(rewritten).not.toEqual(bytes);
    const plain = new WebAssembly.Module(bytes);
    const restructured = new WebAssembly.Module(rewritten);
    for (const entry of entries) {
      const wanted = behaviourOf(plain, entry, seed);
      expect(behaviourOf(restructured, entry, seed), `${seed} at ${entry}`).toEqual(wanted);
      results.add(wanted.result);
    }
  }
  expect(results).toEqual(new Set([0, 1, "Error: enough"]));
});

describe("the modules of a command", () => {
  const scratch = mkdtempSync(join(tmpdir(), "wasm-modules-"));
  beforeAll(() => void vi.stubEnv("XDG_CACHE_HOME", scratch));
  afterAll(() => {
    vi.unstubAllEnvs();
    rmSync(scratch, { recursive: true, force: true });
  });

  function binaryWith(name: string, extra: readonly number[] = []): string {
    writeFileSync(join(scratch, name), goLikeModule(randomOf(1), extra).bytes);
    return join(scratch, name);
  }
  const cachedBinaries = () =>
    readdirSync(cacheDirectory()).filter((name) => /^[\da-f]{32}$/.test(name));
  const isRestructured = async (modules: WasmModules, file: string) =>
    (await modules.binaryOf(file)).isRestructured;

  it("are restructured once its runs have taken long, and stay so for later commands", async () => {
    const file = binaryWith("long");
    const first = new WasmModules({ restructuresAfterMs: 100 });
    first.addRun(99);
    expect(await isRestructured(first, file)).toBe(false);
    expect(cachedBinaries()).toEqual([]);
    first.addRun(1);
    expect(await isRestructured(first, file)).toBe(true);
    expect(await isRestructured(new WasmModules({}), file)).toBe(true);
    const never = new WasmModules({ restructuresAfterMs: Infinity });
    expect(await isRestructured(never, file)).toBe(false);

    writeFileSync(join(cacheDirectory(), cachedBinaries()[0]!), "damaged");
    expect(await isRestructured(new WasmModules({}), file)).toBe(true);
  });

  it("stay as they are, with one warning, if they have unknown code", async () => {
    const file = binaryWith("unknown", [ops.localGet, 0, ops.drop]);
    const before = cachedBinaries();
    const warnings: string[] = [];
    const onWarning = (text: string) => warnings.push(text);
    const modules = new WasmModules({ restructuresAfterMs: 0, onWarning });
    expect(await isRestructured(modules, file)).toBe(false);
    expect(await isRestructured(modules, file)).toBe(false);
    expect(warnings).toEqual([
      "could not optimise the WebAssembly binary, so its runs are the same but slower: " +
        "a function reads its program counter",
    ]);
    expect(cachedBinaries()).toEqual(before);
  });
});
