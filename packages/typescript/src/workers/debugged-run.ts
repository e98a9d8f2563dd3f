import { fork } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Job } from "@raft-stress/results";
import { Secrets } from "@raft-stress/results/secrets";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { builtFile } from "@raft-stress/system/installation";
import type { BundledRaft } from "../loading/load.ts";
import { fixedEnvironment } from "./child-pool.ts";
import type { DebugMessage, DebugRequest } from "./debugged.ts";
import { directoriesOf, type WorkerSetup } from "./task.ts";

const debuggedFile = fileURLToPath(builtFile("cli", "debugged.mjs"));

export interface DebuggedRun {
  readonly setup: WorkerSetup;
  readonly job: Job;
  readonly scope?: DebugRequest["scope"];
  readonly signal?: AbortSignal | undefined;
}

export type Ended = Extract<DebugMessage, { readonly type: "ended" }>;
type ProgressMessage = Extract<DebugMessage, { readonly type: "waits" | "stopped" }>;

/**
 * Repeats a run in a separate process. The run waits for a debugger before `event`. If `event` is
 * undefined, the run is recorded instead. Throws UserError if the implementation cannot be loaded,
 * or if it ends the process.
 */
export async function runDebugged(
  { setup, job, scope, signal }: DebuggedRun,
  event?: number,
  onMessage: (message: ProgressMessage) => void = () => {},
): Promise<Ended> {
  const debugged = fork(debuggedFile, [], {
    env: { ...process.env, ...fixedEnvironment },
    // Otherwise Node prints the address, too.
    execArgv: ["--inspect-publish-uid=http"],
    serialization: "advanced",
    stdio: ["ignore", process.stderr, process.stderr, "ipc"],
  });
  signal?.addEventListener("abort", () => debugged.kill("SIGKILL"));
  let end: Ended | undefined;
  let notLoaded: string | undefined;
  debugged.on("message", (message: DebugMessage) => {
    if (message.type === "waits" || message.type === "stopped") return onMessage(message);
    if (message.type === "ended") end = message;
    else notLoaded = message.why;
    debugged.kill("SIGKILL");
  });
  const request: DebugRequest = {
    setup: {
      ...setup,
      raft: withSources(setup.raft),
      kv: withSources(setup.kv),
      tests: setup.tests?.map((bundle) => withSources(bundle)!),
    },
    job,
    event,
    scope,
  };
  debugged.send(request);
  await new Promise((resolve) => debugged.on("close", resolve));
  const directories = directoriesOf(setup);
  if (directories.length > 0) new Secrets({ directories, kept: [job.test, job.seed] }).hideIn(end);
  if (end !== undefined) return end;
  signal?.throwIfAborted();
  throw new UserError(
    notLoaded === undefined
      ? "replay: the run ended its process"
      : `replay: the implementation ${notLoaded}`,
    exitCodes.notLoaded,
  );
}

/** Adds a source map with the user's sources to a bundle, for debuggers that support it. */
function withSources(bundle: BundledRaft | undefined): BundledRaft | undefined {
  if (bundle === undefined) return undefined;
  const map = JSON.parse(bundle.map) as { readonly sources: readonly string[] };
  const inline = JSON.stringify({
    ...map,
    sources: map.sources.map((source) => pathToFileURL(source).href),
    // The source map of a package may name files that it does not ship.
    sourcesContent: map.sources.map((file) =>
      existsSync(file) ? readFileSync(file, "utf8") : null,
    ),
  });
  const data = Buffer.from(inline).toString("base64");
  const comment = `//# sourceMappingURL=data:application/json;base64,${data}`;
  return { ...bundle, code: `${bundle.code}\n${comment}` };
}
