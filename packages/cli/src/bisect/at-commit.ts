// --commit: runs `logs` or `replay` in a temporary copy of a commit.

import { relative, resolve } from "node:path";
import type { Options } from "@raft-stress/options";
import { codeOf, programCommand } from "@raft-stress/options";
import { readHeader, testedCheckout } from "@raft-stress/replay";
import type { LogHeader } from "@raft-stress/runner/results";
import { directoryNameFor } from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { enterCopy, leaveCopy, testedPath } from "@raft-stress/system/commit-copy";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { watchForInterrupts } from "@raft-stress/system/interrupt";
import { isBelow } from "@raft-stress/system/paths";
import { shortCommit } from "@raft-stress/system/text";
import { createOutput } from "../terminal/output.ts";
import { Repository } from "./repository.ts";
import { WorkTree } from "./work-tree.ts";

interface Request {
  readonly revision: string;
  readonly log: string;
  readonly chosen: ChosenOptions;
  /** Whether the command writes an output directory. */
  readonly hasOutput: boolean;
}

/** Calls `work` with paths that are valid in the copy, and returns its status. Throws UserError. */
export async function atCommit(
  { revision, log, chosen, hasOutput }: Request,
  work: (log: string, chosen: ChosenOptions) => Promise<number>,
): Promise<number> {
  const header = readHeader(log);
  if (codeOf(header.options).path === undefined)
    throw new UserError(`--commit: '${log}' tests only built-in code: remove the option`);
  const userDirectory = process.cwd();
  const program = programCommand();
  const checkout = testedCheckout(header, log) ?? userDirectory;
  const repository = await Repository.open(checkout, "--commit");
  const commit = await repository.commit(revision);
  const description = await repository.describe(commit);
  createOutput(chosen.options).notify(
    `raft-stress: using a temporary copy of commit ${description}${difference(header, commit)}`,
  );
  const userRoot = resolve(repository.root);
  // With a handler, a signal ends the process in an orderly way, which removes the copy.
  const interruption = watchForInterrupts();
  const start = isBelow(userDirectory, userRoot) ? userDirectory : userRoot;
  const tree = new WorkTree(repository, start);
  try {
    await tree.redirectVariables();
    const why = await tree.writeUnregistered(commit);
    if (why !== undefined) throw new UserError(`--commit: ${why}`, exitCodes.notLoaded);
    const name = description.split(" ")[0]!;
    const redirect = (command: string) => tree.redirected(command);
    const copy = { commit, name, root: tree.root, userRoot, userDirectory, program, redirect };
    enterCopy(copy, tree.directory);
    interruption.ignore();
    const options = optionsInCopy(chosen.options, userDirectory, hasOutput);
    return await work(resolve(userDirectory, log), { ...chosen, options });
  } finally {
    leaveCopy();
    await tree.remove();
  }
}

function difference({ commit: logged }: LogHeader, commit: string): string {
  if (logged === undefined) return "";
  if (logged.hash !== commit) return `; the log is from ${shortCommit(logged.hash)}`;
  return logged.isDirty ? "; it lacks the uncommitted changes that the log's run had" : "";
}

/** Code comes from the copy, but results must outlast it. */
function optionsInCopy(options: Options, userDirectory: string, hasOutput: boolean): Options {
  const code = (path: string) => relative(".", testedPath(resolve(userDirectory, path))) || ".";
  const kept = (path: string | undefined) =>
    path === undefined || path === "-" ? path : resolve(userDirectory, path);
  const needsDirectory = hasOutput && options.resume === undefined;
  return {
    ...options,
    raft: options.raft && code(options.raft),
    kv: options.kv && code(options.kv),
    go: options.go && code(options.go),
    tests: options.tests?.map(code),
    output: kept(options.output ?? (needsDirectory ? directoryNameFor(new Date()) : undefined)),
    resume: kept(options.resume),
    json: kept(options.json),
    junit: kept(options.junit),
    summary: kept(options.summary),
    history: kept(options.history),
    coverprofile: kept(options.coverprofile),
    accepted: options.accepted === "none" ? "none" : kept(options.accepted),
  };
}
