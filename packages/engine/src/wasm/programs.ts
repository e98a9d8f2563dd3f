// Gives a worker thread the programs and files that its run asks for. The main thread provides
// them, while the run blocks its thread, so that no goroutine runs and no virtual time passes.
import { basename } from "node:path";
import { MessageChannel } from "node:worker_threads";
import { CannotCompile } from "../build/go-tool.ts";
import { realPath } from "../files/paths.ts";
import type { RunCopy } from "../files/run-copies.ts";
import { pathInModule, type RunPaths } from "../programs/paths.ts";
import { ProgramBuilds, whyNotBuilt } from "../programs/program-builds.ts";
import type { EngineOptions } from "../run/runner.ts";
import type { WasmModules } from "./modules.ts";
import { wasmTarget } from "./target.ts";
import type { HostRequest, ProgramChannel, SentBinary, WasmBinary } from "./task.ts";

export class WasmPrograms {
  readonly #builds: ProgramBuilds;
  readonly #testBinary: string;
  readonly #modules: WasmModules;

  constructor(options: EngineOptions, modules: WasmModules) {
    this.#modules = modules;
    this.#builds = new ProgramBuilds(options, wasmTarget);
    this.#testBinary = options.tests.file;
  }

  /** Answers the requests of one run until it closes the port. Aborts it at an internal error. */
  serve(run: RunPaths, copy: RunCopy, abort: AbortController): ProgramChannel {
    const { port1, port2 } = new MessageChannel();
    const answers = new Int32Array(new SharedArrayBuffer(4));
    port1.on("message", async (request: HostRequest) => {
      const answer = this.#answer(request, run, copy);
      port1.postMessage(await answer.catch((error) => abort.abort(error)));
      Atomics.add(answers, 0, 1);
      Atomics.notify(answers, 0);
    });
    return { port: port2, answers };
  }

  async #answer(request: HostRequest, run: RunPaths, copy: RunCopy): Promise<unknown> {
    if (request.kind === "project") return copy.addProject();
    const binary = await (request.kind === "tests"
      ? this.#modules.binaryOf(this.#testBinary)
      : this.#programAt(request.path, run));
    if (typeof binary === "string") return binary;
    const { file, isRestructured } = binary;
    const isKnown = request.known.get(file) === isRestructured;
    return isKnown ? ({ file, isRestructured } satisfies SentBinary) : binary;
  }

  async #programAt(path: string, run: RunPaths): Promise<WasmBinary | string> {
    if (path === this.#testBinary) return "starts its own binary";
    try {
      const file = await this.#builds.binaryFor(realPath(path), pathInModule(path, run));
      if (file === undefined) return `runs ${basename(path)}, which is outside the module`;
      return await this.#modules.binaryOf(file);
    } catch (error) {
      if (error instanceof CannotCompile) return whyNotBuilt(error);
      throw error;
    }
  }
}
