import { formatLogHeader } from "../results/log-file.ts";
import type { LogStore } from "../results/log-store.ts";
import type { SaveLog } from "../results/run-result.ts";
import type { Session } from "../running/request.ts";
import type { Backend } from "../running/suite.ts";

/** Returns a function that saves logs in the format that `replay` reads. */
export function logWriter(session: Session, backend: Backend, logs: LogStore): SaveLog {
  const { commandLine } = session;
  return (result, name) => {
    const { job, log, files } = result;
    if (log === undefined && files === undefined) return undefined;
    // A shrunk run of TypeScript has another plan than its seed generates.
    const replay =
      result.failure?.proof?.command ??
      commandLine.extend(backend.replayCommand(job.test, job.seed), { plan: job.plan });
    const part = backend.partOf?.(job.test) ?? { backend, test: job.test };
    const { settings, request } = part.session ?? session;
    // A run that was added for the race detector is replayed in real time, as it has run.
    const isAdded = result.failure?.proof?.type === "realTime";
    const clock = isAdded ? "real" : settings.clock;
    const { origin } = part.backend;
    const ownOrigin = isAdded
      ? { options: commandLine.recorded({ ...origin.options, clock }) }
      : origin;
    const type = commandLine.subjectTypeOf(origin.options);
    const command = { settings: { ...settings, clock }, directory: request.directory, type };
    const localResult = { ...result, job: { ...job, test: part.test } };
    const header = formatLogHeader(localResult, command, ownOrigin, replay);
    const text = `${header}${log ?? ""}`;
    return logs.save(`${fileNameOf(job.test)}_${name}`, {
      text: text.endsWith("\n") ? text : `${text}\n`,
      ...files,
    });
  };
}

/** A test's name can have any characters and any length, but a file's at most 255 bytes. */
function fileNameOf(test: string): string {
  const name = test.replace(/[^\p{L}\p{M}\p{N}_.-]/gu, "_");
  return name.slice(0, new TextEncoder().encodeInto(name, new Uint8Array(200)).read);
}
