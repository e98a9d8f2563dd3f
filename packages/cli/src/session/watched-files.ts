// Lists the files that a command tests, at its start and at its end. A test may rewrite a file
// that Git tracks, such as a report. That must not look like an edit to --resume and `merge`.
import { relative, resolve, sep } from "node:path";
import {
  changedFiles,
  fileList,
  type Hashes,
  only,
  type TestedFiles,
  unequal,
} from "../results/tested-files.ts";
import type { Session } from "../suites/request.ts";
import { hashesOf, isCode, moduleFiles, programsOf, rehashed } from "./sources.ts";
import { subjectOf } from "./subject.ts";

export async function watchFiles(session: Session) {
  const { request, options, before } = session;
  const { exec, history, accepted, json, junit, summary, output, resume } = options;
  const startMs = Date.now();
  const subject = await subjectOf(request);
  const root = subject.folders[0]!;
  const results = [history, accepted, json, junit, summary, output, resume].flatMap((path) =>
    path ? `${relative(root, resolve(path)).replaceAll(sep, "/")}/` : [],
  );
  const withoutResults = (hashes: Hashes) =>
    only(hashes, (name) => !results.some((each) => `${name}/`.startsWith(each)));
  const programsNow = () => (exec === undefined ? {} : programsOf(exec, root));
  const atStart: TestedFiles = {
    files: withoutResults({ ...subject.files, ...subject.tracked }),
    programs: programsNow(),
    written: before.tested?.written ?? [],
  };

  const atEnd = (): TestedFiles => {
    const others = exec === undefined ? moduleFiles(root) : [];
    const now = { ...hashesOf(root, others), ...rehashed(root, atStart.files, startMs) };
    const files = withCodeOf(root, atStart.files, withoutResults(now));
    const programs = withCodeOf(root, atStart.programs, programsNow());
    const written = [...new Set([...atStart.written, ...unequal(atStart.files, files)])];
    const end = { files, programs, written };
    const existed = (name: string) => name in atStart.files || name in atStart.programs;
    const changed = changedFiles(atStart, end).filter(existed);
    if (changed.length > 0)
      session.warn(`changed during the runs, and taken for their output: ${fileList(changed)}`);
    return end;
  };
  return { atStart, atEnd };
}

/** Code that changes while the tests run has been edited, so it keeps the hash of the start. */
function withCodeOf(root: string, start: Hashes, end: Hashes): Hashes {
  const edited = new Set(unequal(start, end).filter((name) => isCode(resolve(root, name))));
  return { ...only(end, (name) => !edited.has(name)), ...only(start, (name) => edited.has(name)) };
}
