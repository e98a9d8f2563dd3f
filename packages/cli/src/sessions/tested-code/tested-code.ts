// Detects that the code has changed since the runs that --resume continues.

import { existsSync, readFileSync } from "node:fs";
import { Facts } from "@raft-stress/results/facts";
import { hexHash } from "@raft-stress/system/hash";
import { describeOption } from "../../options/invocation.ts";
import { differingOptions, namesWithRole, scopes } from "../../options/scopes.ts";
import { changedFiles, differ, fileList, type TestedCode } from "../../results/tested-files.ts";
import type { Command } from "../../running/command.ts";
import type { Session } from "../../running/request.ts";
import type { Subject } from "../../running/subject.ts";
import type { Suite } from "../../running/suite.ts";

interface WatchedCode {
  readonly atStart: TestedCode;
  /** Like `atStart`, but includes the files that the tests have written. */
  atEnd(): TestedCode;
}

export async function watchCode(
  session: Session,
  { checkout }: Subject,
  suite: Suite,
): Promise<WatchedCode> {
  const { shard, output, resume } = session.options;
  // The request of a suite of logs names no code.
  const { exec } = session.request.options;
  const sources = (shard ?? output ?? resume) && hashOfFiles(suite.sources?.() ?? []);
  // Listing the files takes time, so -o does it only if nothing else identifies the code.
  const needsFiles = shard ?? resume ?? (exec && output);
  if (!needsFiles || checkout === undefined)
    return { atStart: { sources }, atEnd: () => ({ sources }) };
  const { watchFiles } = await import("./watched-files.ts");
  const { atStart, atEnd } = await watchFiles(session, checkout);
  return { atStart: { sources, tested: atStart }, atEnd: () => ({ sources, tested: atEnd() }) };
}

function hashOfFiles(files: readonly string[]): string {
  const hashes = files.filter(existsSync).map((file) => hexHash(readFileSync(file)));
  return hexHash(hashes.sort().join(), 16);
}

/** Warns if the earlier runs had other settings than those that --resume adds. */
export function reportOtherSettings({ session, backend, tally }: Command): void {
  const [earlier, now] = [session.before.options, backend.origin.options];
  if (earlier === undefined || tally.before === 0) return;
  for (const name of differingOptions(earlier, now, namesWithRole(["run"]))) {
    const text =
      `--resume: the earlier runs had ${describeOption(earlier, name)}, and still count, but ` +
      `the later ones have ${describeOption(now, name)}`;
    const qualifies = scopes[name].isCheck ? "checksOff" : "warnings";
    tally.facts.add({ kind: "warning", qualifies, text });
  }
}

/**
 * If the code has changed, marks all earlier runs as outdated, including those of tests that are
 * not selected now.
 */
export function markOutdatedRuns({ session, backend, tally }: Command, now: TestedCode): void {
  const { before, options } = session;
  const mayDiffer = !before.tested && differ(before.codeHash, backend.origin.codeHash);
  const lacksFileList = now.tested !== undefined && !before.tested && tally.before > 0;
  // The hash of the compiled code also changes between releases, so trust it only for results
  // that have `sources`.
  const isRecompiled = lacksFileList && mayDiffer && before.sources !== undefined;
  // Even if an edit during the earlier runs was reverted, some of those runs tested the edited
  // code.
  const edited = tally.facts.of("edited").map(({ file }) => file);
  const changed = [...new Set([...changedFiles(before.tested, now.tested), ...edited])];
  const isUnknown = lacksFileList && (before.sources === undefined || options.exec !== undefined);
  const hasChanged = changed.length > 0 || differ(before.sources, now.sources);
  if (hasChanged || isRecompiled || isUnknown) {
    const known = new Facts([...tally.facts, ...before.factsOfOthers]);
    const selected = tally.tests.map(({ test: { name }, total }) => ({ name, total }));
    for (const { name, total } of [...selected, ...before.others]) {
      const runs = total - known.runsWith("outdated", name);
      if (runs > 0) tally.facts.add({ kind: "outdated", test: name, runs });
    }
    for (const { test, check } of tally.facts.of("checked"))
      tally.facts.remove("checked", test, check);
    for (const name of edited) tally.facts.remove("edited", undefined, name);
  }
  if (tally.facts.of("outdated").length > 0) {
    const files = changed.length > 0 ? `: ${fileList(changed)}` : "";
    const isCertain = hasChanged || !(isRecompiled || isUnknown);
    session.warn(
      `--resume: the code ${isCertain ? "has" : "may have"} changed since the earlier runs, ` +
        `which stay in the table but do not count for --until or --require${files}`,
    );
  } else if (lacksFileList || (mayDiffer && before.sources === undefined)) {
    const text =
      `--resume: '${options.resume}' does not record which files its first runs tested, so ` +
      "those runs count even after an edit; pass --resume to the first command as well";
    tally.facts.add({ kind: "warning", text });
  }
}
