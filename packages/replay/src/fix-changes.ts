// Tells whether the test that passes now is the one that failed.

import { resolve } from "node:path";
import { codeOf } from "@raft-stress/options";
import { isAtAnchor, locationsOf } from "@raft-stress/results";
import {
  type CauseCount,
  type Check,
  type CheckedCode,
  checkIn,
  codeAt,
  fileList,
  hasCodeName,
  isTestFile,
  isWholeCheck,
  lineHash,
  Project,
  readSource,
  type Source,
} from "@raft-stress/runner/results";
import { readOrEmpty } from "@raft-stress/system/files";
import type { Demand } from "./fix-plan.ts";

/** `what` is a clause, such as `retries were added`. The lines are those that differ. */
export interface TestChange {
  readonly what: string;
  readonly oldLines?: readonly string[];
  readonly newLines?: readonly string[];
  /** Whether it is not known to concern the check, and the tested code has changed too. */
  readonly isBesideFix?: boolean;
}

/** `codeOf` returns the current code at a location. */
export function changeOfCheck(
  { code, id = {} }: Pick<CauseCount, "code" | "id">,
  codeOf: (location: string) => CheckedCode | undefined,
): TestChange | undefined {
  const [place] = locationsOf(id);
  if (code === undefined || place === undefined) return undefined;
  const name = place.slice(0, place.lastIndexOf(":"));
  const now = codeOf(`${name}:1`);
  // The results of earlier releases have only the failing line.
  const isCheck = code.check !== undefined || isTestFile(name, "");
  const lines = isCheck ? changedLines(code, name, readSource(now?.path ?? "")) : undefined;
  if (lines !== undefined) return { what: `the check at ${place} has changed`, ...lines };
  const added = now?.retries?.filter((each) => code.retries?.includes(each) === false) ?? [];
  return added.length > 0 ? { what: "retries were added", newLines: added } : undefined;
}

function changedLines({ anchor, text, check }: CheckedCode, name: string, source: Source) {
  const linesAt = (index: number) => (check && checkIn(source, name, index)?.lines) ?? [];
  const old = check?.lines ?? [text];
  const same = [...source.lines.keys()].filter(
    (i) =>
      bare(source.lines[i]!.trim().slice(0, 200)) === bare(text) &&
      isAtAnchor(anchor.split("+")[0]!, codeAt(source, i + 1)),
  );
  if (same.some((i) => !check || bare(linesAt(i).join()) === bare(old.join()))) return undefined;
  const index = same[0] ?? (check && likeliestEdit(text, check, source));
  const now = index === undefined ? [] : linesAt(index);
  const without = (lines: readonly string[], others: readonly string[]) =>
    lines.filter((line) => !others.map(bare).includes(bare(line)));
  return { oldLines: without(old, now), newLines: without(now, old) };
}

/** Leaves out what a formatter or a comment may change. */
const bare = (code: string) => code.replaceAll(/\s(?:\/\/|# ).*|[\s,;"']/g, "");

/** Returns the index of the new line that has most words of the old one, if any has a third. */
function likeliestEdit(text: string, { scope, beside }: Check, { scopedLines, lines }: Source) {
  const wordsOf = (line: string) => new Set(line.replace(/^\s*(?:\/\/|#).*/, "").match(/\w+/g));
  const words = [...wordsOf(text)];
  const [best] = [...scopedLines.entries()]
    .filter(([, line]) => line.startsWith(`${scope}\n`) && !beside.includes(lineHash(line)))
    .map(([i]) => ({ i, shared: words.filter((word) => wordsOf(lines[i]!).has(word)).length }))
    .sort((a, b) => b.shared - a.shared);
  return best && best.shared >= words.length / 3 ? best.i : undefined;
}

/** Returns the test files that have changed, unless the whole check is at the failing line. */
export function changeOfFiles({ failed, changedFiles, header }: Demand): TestChange | undefined {
  if (changedFiles.length === 0 || isWholeCheck(failed.found)) return undefined;
  const { root } = new Project(resolve(header.directory, codeOf(header.options).path ?? "."));
  const tests = changedFiles.filter((name) => isTestFile(name, readOrEmpty(resolve(root, name))));
  if (tests.length === 0) return undefined;
  const what = `${fileList(tests)} ${tests.length === 1 ? "has" : "have"} changed`;
  const isBesideFix = changedFiles.some((name) => hasCodeName(name) && !tests.includes(name));
  return isBesideFix ? { what, isBesideFix } : { what: `of the sources only ${what}` };
}
