import type { Options } from "../options/table.ts";
import type { OpenRequest } from "../running/request.ts";
import type { Subject } from "../running/subject.ts";
import type { Suite } from "../running/suite.ts";

/** Returns the subject that the options select, and loads only its code. */
export async function subjectFor({ exec, go }: Partial<Options>): Promise<Subject> {
  if (exec !== undefined) return (await import("./exec/subject.ts")).execSubject;
  if (go !== undefined) {
    const { goPlugins } = await import("./go-kinds/plugins.ts");
    return (await import("./go/subject.ts")).goSubject(goPlugins);
  }
  return (await import("./typescript/subject.ts")).typeScriptSubject;
}

/** Opens the suite that the options select. Throws UserError. */
export async function openSuite(opened: OpenRequest): Promise<Suite> {
  return (await subjectFor(opened.options)).open(opened);
}
