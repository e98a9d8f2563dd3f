// Compiles the binaries of a command for V8, and decides when to restructure them.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { cachedFile, keepInCache } from "../build/cache.ts";
import type { EngineOptions } from "../run/runner.ts";
import { memoryLimitBytes } from "./host/machine.ts";
import type {} from "./host/web-assembly.ts";
import { restructure, restructureRevision } from "./restructure/module.ts";
import type { WasmBinary } from "./task.ts";

/**
 * Restructuring a lab, and optimising its code again, takes about a second. A command that has
 * taken this long probably continues for long enough to gain that back.
 */
const defaultRestructuresAfterMs = 3000;

/**
 * The compiled binaries of one runner. A binary starts as Go has written it, unless an earlier
 * command has left a restructured one in the cache, and is replaced once the runs have taken long.
 * Both forms give the same runs.
 */
export class WasmModules {
  readonly #restructuresAfterMs: number;
  readonly #onWarning: EngineOptions["onWarning"];
  readonly #plain = new Map<string, WasmBinary>();
  /** Each is the plain binary if it could not be restructured. */
  readonly #restructured = new Map<string, Promise<WasmBinary>>();
  #runsMs = 0;

  constructor(options: Pick<EngineOptions, "restructuresAfterMs" | "onWarning">) {
    this.#restructuresAfterMs = options.restructuresAfterMs ?? defaultRestructuresAfterMs;
    this.#onWarning = options.onWarning;
  }

  /** Counts the CPU time of a run. */
  addRun(cpuMs: number): void {
    this.#runsMs += cpuMs;
  }

  /** Reports whether `binaryOf` would try to return the restructured form. */
  prefersRestructured(file: string): boolean {
    return this.#restructured.has(file) || this.#isWorthRestructuring(file);
  }

  async binaryOf(file: string): Promise<WasmBinary> {
    if (!this.#restructured.has(file)) {
      if (!this.#isWorthRestructuring(file)) return this.#plainBinary(file);
      this.#restructured.set(file, this.#restructuredBinary(file));
    }
    return this.#restructured.get(file)!;
  }

  #isWorthRestructuring(file: string): boolean {
    if (this.#restructuresAfterMs === Infinity) return false;
    if (this.#runsMs >= this.#restructuresAfterMs) return true;
    return !this.#plain.has(file) && existsSync(restructuredFile(file));
  }

  #plainBinary(file: string): WasmBinary {
    if (!this.#plain.has(file))
      this.#plain.set(file, { file, module: compile(readFileSync(file)), isRestructured: false });
    return this.#plain.get(file)!;
  }

  async #restructuredBinary(file: string): Promise<WasmBinary> {
    const cached = restructuredFile(file);
    try {
      let module: WebAssembly.Module | undefined;
      await keepInCache(cached, async (workDirectory) => {
        const bytes = restructure(readFileSync(file));
        // This validates the code, before it gets into the cache.
        module = compile(bytes);
        writeFileSync(join(workDirectory, "binary"), bytes);
        renameSync(join(workDirectory, "binary"), cached);
      });
      module ??= compile(readFileSync(cached));
      this.#plain.delete(file);
      return { file, module, isRestructured: true };
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#onWarning?.(
        `could not optimise the WebAssembly binary, so its runs are the same but slower: ${reason}`,
      );
      return this.#plainBinary(file);
    }
  }
}

/** The name of a binary in the cache is a hash of its sources. */
function restructuredFile(file: string): string {
  return cachedFile(["restructured", restructureRevision, basename(file)]);
}

/**
 * Call this only after the first thread has loaded its modules. V8 rejects cached JavaScript code,
 * including that of Node itself, if the flags have changed.
 */
function compile(bytes: Uint8Array): WebAssembly.Module {
  // At the limit, Go reports "out of memory" and prints its stacks.
  setFlagsFromString(`--wasm-max-mem-pages=${memoryLimitBytes / 65_536}`);
  // Go's functions are so large that optimising any but the hottest costs more than it saves.
  setFlagsFromString("--wasm-tiering-budget=20000000");
  return new WebAssembly.Module(bytes);
}
