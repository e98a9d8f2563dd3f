// Decides which source of options names the code to test.
import { relative } from "node:path";
import { shQuote } from "@raft-stress/system/shell";
import type { OptionSource, RawOptions } from "./complete.ts";
import { type SubjectKind, scopes } from "./scopes.ts";
import { namesCode, type OptionName } from "./table.ts";

/** Returns the kind of code that options name; undefined if they name none. */
export function kindOfCode(values: RawOptions): SubjectKind | undefined {
  if (values.exec !== undefined) return "exec";
  if (values.go !== undefined) return "go";
  return namesCode(values) ? "script" : undefined;
}

/**
 * The first source that names code decides its kind. A later one that names another kind loses the
 * options that cannot apply, so that `--exec` works beside a configuration with `raft`.
 */
export function withOneSubject(sources: readonly OptionSource[]): readonly OptionSource[] {
  const kinds = sources.map(({ values }) => kindOfCode(values));
  const kind = kinds.find((each) => each !== undefined);
  if (kind === undefined) return sources;
  return sources.map((source, i) => {
    if ((kinds[i] ?? kind) === kind) return source;
    // `before` builds the code that is not tested. Few commands can be given a race detector.
    const dropped = kind === "exec" ? ["before", "race"] : ["before"];
    const kept = Object.entries(source.values).filter(
      ([name]) => !dropped.includes(name) && scopes[name as OptionName].subjects.includes(kind),
    );
    return { ...source, values: Object.fromEntries(kept) };
  });
}

/** Returns a shell command that runs in `directory` if it is started in `from`. */
export function inDirectory(command: string, directory: string, from: string): string {
  const way = relative(from, directory);
  return way === "" ? command : `cd ${shQuote(way)} && ${command}`;
}
