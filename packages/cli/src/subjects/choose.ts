import type { Options } from "../options/table.ts";
import type { OpenRequest } from "../running/request.ts";
import type { Subject } from "../running/subject.ts";
import type { SubjectType } from "../settings/subject-type.ts";
import { execType } from "./exec/subject-type.ts";
import { goType } from "./go/subject-type.ts";
import { typeScriptType } from "./typescript/subject-type.ts";

async function loadGo(): Promise<Subject> {
  const { goPlugins } = await import("./go-kinds/plugins.ts");
  return (await import("./go/subject.ts")).goSubject(goPlugins);
}

/** All subjects. The first that the options select is tested, and only its code is loaded. */
export const subjects: (readonly [SubjectType, () => Promise<Subject>])[] = [
  [execType, async () => (await import("./exec/subject.ts")).execSubject],
  [goType, loadGo],
  [typeScriptType, async () => (await import("./typescript/subject.ts")).typeScriptSubject],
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
