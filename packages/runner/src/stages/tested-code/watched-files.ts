// Lists the files that a command tests, at its start and at its end. A test may rewrite a file
// that Git tracks, such as a report. That must not look like an edit to --resume and `merge`.

import { resolve } from "node:path";
import { currentHashes, hashesOf, isCode } from "../../results/sources.ts";
import {
  changedFiles,
  fileList,
  filterHashes,
  type Hashes,
  type TestedFiles,
} from "../../results/tested-files.ts";
import type { Session } from "../../running/request.ts";
import type { Checkout } from "../../running/subject.ts";
import { watchEdits } from "./edits.ts";
import { outputsOf, without } from "./project.ts";

export async function watchFiles(session: Session, checkout: Checkout) {
  const { describe, filesIn, programsIn, variablesOf } = checkout;
  const { request, options, before } = session;
  const startMs = Date.now();
  const subject = await describe(request);
  const root = subject.directories[0]!;
  const withoutOutputs = (hashes: Hashes) => without(outputsOf(session, root), hashes);
  const programsNow = () => withoutOutputs(programsIn?.(root, options) ?? {});
  const atStart: TestedFiles = {
    files: withoutOutputs({ ...subject.files, ...subject.tracked }),
    programs: programsNow(),
    written: before.tested?.written ?? {},
  };

  const { files, programs } = atStart;
  const edits = watchEdits(root, { ...programs, ...files }, startMs);
  const atEnd = (): TestedFiles => {
    const others = hashesOf(root, filesIn?.(root) ?? []);
    const now = withoutOutputs({ ...others, ...currentHashes(root, files, startMs) });
    const end = { files: now, programs: programsNow(), written: {} };
    return classifyChanges(session, root, atStart, end, edits.stop());
  };
  const { readsAnyFile } = session.commandLine.subjectTypeOf(options);
  const variables = () => ({
    ...subject.variables,
    ...variablesOf(options, root, readsAnyFile ? { ...programs, ...files } : {}),
  });
  return { atStart, atEnd, variables };
}

/** Code that changed during the runs was edited by the user, so it keeps its original hash. */
function classifyChanges(
  session: Session,
  root: string,
  start: TestedFiles,
  end: TestedFiles,
  seen: ReadonlySet<string>,
) {
  const changed = changedFiles({ ...start, written: {} }, end);
  // Tests may write code that Git does not ignore, such as the scripts of a coverage report.
  const isNew = (name: string) => name in end.programs && !(name in start.programs);
  const isEdit = (name: string) => isCode(resolve(root, name)) && !isNew(name);
  const edited = new Set([...seen, ...changed.filter(isEdit)]);
  const outputs = changed.filter((name) => !edited.has(name));
  const isKnown = (name: string) => name in start.files || name in start.programs;
  for (const file of [...edited].filter(isKnown)) session.facts.add({ kind: "edited", file });
  const report = (sentence: string, names: readonly string[]) => {
    const known = names.filter(isKnown);
    if (known.length === 0) return;
    const text = `${sentence}: ${fileList(known)}`;
    session.warn(text);
    // Recorded as a fact of the runs, so that each command that resumes them prints it again.
    session.facts.add({ kind: "warning", text });
  };
  report("edited during the runs, which may have tested both versions", [...edited]);
  report("changed during the runs, and treated as test output", outputs);
  const withoutEdits = (kind: "files" | "programs") => ({
    ...filterHashes(end[kind], (name) => !edited.has(name)),
    ...filterHashes(start[kind], (name) => edited.has(name)),
  });
  const written = Object.fromEntries(
    outputs.map((name) => [name, start.files[name] ?? start.programs[name] ?? ""]),
  );
  return {
    files: withoutEdits("files"),
    programs: withoutEdits("programs"),
    written: { ...written, ...start.written },
  };
}
