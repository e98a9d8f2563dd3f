// Detects that the code has changed since the runs that --resume continues.

import { existsSync, readFileSync } from "node:fs";
import { Facts } from "@raft-stress/results/facts";
import { hexHash } from "@raft-stress/system/hash";
import {
  changedFiles,
  differ,
  fileList,
  type Hashes,
  type TestedCode,
} from "../../results/tested-files.ts";
import { changedVariables } from "../../results/variables.ts";
import type { Command } from "../../running/command.ts";
import type { Suite } from "../../running/suite.ts";
import { outputsOf, trackedProject, without } from "./project.ts";
import { changedReadFiles } from "./read-files.ts";

interface WatchedCode {
  readonly atStart: TestedCode;
  /** Like `atStart`, but includes the files that the tests have written. */
  atEnd(): TestedCode;
  readonly variables: Hashes | undefined;
}

export async function watchCode(command: Command, suite: Suite): Promise<WatchedCode> {
  const { session, subject, backend } = command;
  const { shard, output, resume } = session.options;
  // The request of a suite of logs names no code.
  const { options, directory } = session.request;
  const type = session.commandLine.subjectTypeOf(options);
  const sources = (shard ?? output ?? resume) && hashOfFiles(suite.sources?.() ?? []);
  const unchanging = (code: TestedCode, variables?: Hashes) => ({
    atStart: code,
    atEnd: () => code,
    variables,
  });
  // Listing the files takes time, so -o does it only if nothing else identifies the code.
  const isCompared = (shard ?? resume) !== undefined;
  if (!isCompared && !(type.readsAnyFile && output)) return unchanging({ sources });
  if (subject.checkout === undefined) {
    // An edit during the runs does not reach a bundle.
    const { root, tracked } = await trackedProject(options, type, directory);
    const files = tracked && without(outputsOf(session, root), tracked);
    const tested = files && { files, programs: {}, written: {} };
    return unchanging({ sources, tested }, backend.variables?.());
  }
  const { watchFiles } = await import("./watched-files.ts");
  const { atStart, atEnd, variables } = await watchFiles(session, subject.checkout);
  return {
    atStart: { sources, tested: atStart },
    atEnd: () => ({ sources, tested: atEnd() }),
    variables: isCompared ? variables() : undefined,
  };
}

function hashOfFiles(files: readonly string[]): string {
  const hashes = files.filter(existsSync).map((file) => hexHash(readFileSync(file)));
  return hexHash(hashes.sort().join(), 16);
}

/** Warns if the earlier runs had other settings than those that --resume adds. */
export function reportOtherSettings({ session, backend, tally }: Command): void {
  const [earlier, now] = [session.before.options, backend.origin.options];
  if (earlier === undefined || tally.before === 0) return;
  for (const { before, after, isCheck } of session.commandLine.differences(earlier, now)) {
    const text =
      `--resume: the earlier runs had ${before}, and still count, but ` +
      `the later ones have ${after}`;
    const qualifies = isCheck ? "checksOff" : "warnings";
    tally.facts.add({ kind: "warning", qualifies, text });
  }
}

/**
 * If the code has changed, marks all earlier runs as outdated, including those of tests that are
 * not selected now.
 */
export function markOutdatedRuns(command: Command, code: WatchedCode): void {
  const { atStart: now, variables: hashes } = code;
  const { session, subject, backend, tally } = command;
  const { before, options } = session;
  const mayDiffer = !before.tested && differ(before.codeHash, backend.origin.codeHash);
  const lacksFileList = !!subject.checkout && !!now.tested && !before.tested && tally.before > 0;
  // The hash of the compiled code also changes between releases, so trust it only for results
  // that have `sources`.
  const isRecompiled = lacksFileList && mayDiffer && before.sources !== undefined;
  // Even if an edit during the earlier runs was reverted, some of those runs tested the edited
  // code.
  const edited = tally.facts.of("edited").map(({ file }) => file);
  const files = [...changedFiles(before.tested, now.tested), ...changedReadFiles(tally.facts)];
  const variables = changedVariables(tally.facts.of("variables")[0]?.hashes).map((it) => `$${it}`);
  tally.facts.remove("variables", undefined);
  if (hashes) tally.facts.add({ kind: "variables", hashes });
  const changed = [...new Set([...files, ...edited, ...variables])];
  const { readsAnyFile } = session.commandLine.subjectTypeOf(options);
  const isUnknown = lacksFileList && (before.sources === undefined || readsAnyFile);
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
    for (const { file, hash } of tally.facts.of("read"))
      tally.facts.remove("read", undefined, file, hash);
  }
  if (tally.facts.of("outdated").length > 0) {
    const names = changed.length > 0 ? `: ${fileList(changed)}` : "";
    const isCertain = hasChanged || !(isRecompiled || isUnknown);
    session.warn(
      `--resume: the code ${isCertain ? "has" : "may have"} changed since the earlier runs, ` +
        `which stay in the table but do not count for --until or --require${names}`,
    );
  } else if (lacksFileList || (mayDiffer && before.sources === undefined)) {
    const text =
      `--resume: '${options.resume}' does not record which files its first runs tested, so ` +
      "those runs count even after an edit; pass --resume to the first command as well";
    tally.facts.add({ kind: "warning", text });
  }
}
