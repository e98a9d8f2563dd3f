import { isGoProject } from "../options/go-paths.ts";
import { namesCode, type Options } from "../options/table.ts";
import type { OpenRequest, SessionRequest } from "../running/request.ts";
import type { Subject } from "../running/subject.ts";
import type { Suite } from "../running/suite.ts";

/** Returns the subject that the options select, and loads only its code. */
export async function subjectFor({ exec, go }: Partial<Options>): Promise<Subject> {
  if (exec !== undefined) return (await import("./exec/subject.ts")).execSubject;
  if (go !== undefined) return (await import("./go/subject.ts")).goSubject;
  return (await import("./typescript/subject.ts")).typeScriptSubject;
}

/** Opens the suite that the options select. Throws UserError. */
export async function openSuite(opened: OpenRequest): Promise<Suite> {
  return (await subjectFor(opened.options)).open(opened);
}

/** Adds `untestedGo` to a request that tests the built-in Raft in a Go project. */
export async function withUntestedGo<T extends SessionRequest>(request: T): Promise<T> {
  if (namesCode(request.options) || !isGoProject(request.directory)) return request;
  const { nearbyCommand } = await import("./go/nearby-tests.ts");
  return { ...request, untestedGo: { command: await nearbyCommand(request) } };
}
