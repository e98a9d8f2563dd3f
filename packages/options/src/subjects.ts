import { execType } from "@raft-stress/exec/type";
import { goType } from "@raft-stress/go/type";
import type { OpenRequest, Subject } from "@raft-stress/runner";
import type { SubjectType } from "@raft-stress/runner/settings";
import { typeScriptType } from "@raft-stress/typescript/type";
import type { Options } from "./table.ts";

async function loadGo(): Promise<Subject> {
  const { goPlugins } = await import("./go-plugins.ts");
  return (await import("@raft-stress/go/subject")).goSubject(goPlugins);
}

/** All subjects. The first that the options select is tested, and only its code is loaded. */
export const subjects: (readonly [SubjectType, () => Promise<Subject>])[] = [
  [execType, async () => (await import("@raft-stress/exec/subject")).execSubject],
  [goType, loadGo],
  [typeScriptType, async () => (await import("@raft-stress/typescript/subject")).typeScriptSubject],
];

const selectedBy = (options: Partial<Options>) =>
  subjects.find(([type]) => type.isSelected(options))!;

export const subjectTypeOf = (options: Partial<Options>) => selectedBy(options)[0];

export const codeOf = (options: Partial<Options>) => subjectTypeOf(options).codeOf(options);

export const subjectFor = (options: Partial<Options>) => selectedBy(options)[1]();

/** Opens the suite that the options select. Throws UserError. */
export async function openSuite(opened: OpenRequest) {
  return (await subjectFor(opened.options)).open(opened);
}
