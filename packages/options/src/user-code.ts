// Finds the code that a command without a subject tests: the user's, wherever there is any.

import { relative } from "node:path";
import { nearbyPackages } from "@raft-stress/go/nearby-code";
import { isInModuleOrWorkspace } from "@raft-stress/go/paths";
import type { Candidate, FoundCode } from "@raft-stress/runner";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { readOrEmpty } from "@raft-stress/system/files";
import { shellWord } from "@raft-stress/system/shell";
import { nearbyScripts } from "@raft-stress/typescript/nearby-code";
import { goPlugins } from "./go-plugins.ts";
import { programCommand } from "./invocation.ts";
import { nearbySources } from "./nearby-files.ts";
import { builtIn } from "./table.ts";

export interface CommandLine {
  readonly cwd: string;
  /** All arguments, from which the commands to choose from are made. */
  readonly args: readonly string[];
  /** The words that select tests. */
  readonly patterns: readonly string[];
}

interface NearbyCode extends FoundCode {
  /** The directory in and below which it is. */
  readonly root: string;
  /** If there is no candidate, a file that shows that the user has code all the same. */
  readonly otherFile?: string | undefined;
}

/** Every Raft, in any language, has one of these names. */
const raftName = /voted_?for|request_?vote|append_?entries/i;

/** Returns the code that is nearest to the current directory; undefined if the user has none. */
export async function nearbyCode(
  cwd: string,
  patterns: readonly string[] = [],
): Promise<NearbyCode | undefined> {
  let other: NearbyCode | undefined;
  for (const { root, files } of nearbySources(cwd)) {
    const search = { files, root, cwd, patterns };
    const found = [await nearbyPackages(goPlugins, search), await nearbyScripts(search)];
    const all = found.flatMap((each) => each.all);
    if (all.length > 0) return { root, all, fitting: found.flatMap((each) => each.fitting) };
    const isGo = isInModuleOrWorkspace(root);
    const isCode = (file: string) =>
      (isGo && file.endsWith(".go")) || raftName.test(readOrEmpty(file));
    const otherFile = other ? undefined : files.find(isCode);
    if (otherFile !== undefined) other = { root, all, fitting: [], otherFile };
  }
  return other;
}

/** Returns undefined for the built-in Raft. Throws UserError unless one subject fits. */
export async function chooseCode(line: CommandLine): Promise<Candidate | undefined> {
  const found = await nearbyCode(line.cwd, line.patterns);
  if (found === undefined) return undefined;
  const { all, fitting, otherFile } = found;
  if (otherFile !== undefined)
    throw new UserError(
      `there is code here, such as ${relative(line.cwd, otherFile)}, but no Go test and no file ` +
        `that exports makeRaft: give --raft FILE, --go DIR or --exec CMD, or --raft ${builtIn}`,
    );
  if (fitting.length > 1) throw severalSubjects(fitting, line);
  // The only subject knows best why it has no such test.
  if (fitting.length === 1 || all.length === 1) return fitting[0] ?? all[0];
  throw new UserError(
    `no Go package or Raft here has tests for '${line.patterns.join(" ")}'; these list them:` +
      commandsFor(all, ["list"]),
    exitCodes.noTest,
  );
}

/** Returns the Raft for the tests of --tests; undefined for the built-in one. Throws UserError. */
export async function chooseRaft(line: CommandLine): Promise<Candidate | undefined> {
  const { all = [] } = (await nearbyCode(line.cwd)) ?? {};
  const rafts = all.filter(({ option }) => option === "raft");
  if (rafts.length > 1) throw severalSubjects(rafts, line);
  return rafts[0];
}

export function severalSubjects(fitting: readonly Candidate[], { args }: CommandLine): UserError {
  return new UserError(`several subjects fit; choose one:${commandsFor(fitting, args)}`);
}

const maxCommands = 10;

function commandsFor(candidates: readonly Candidate[], args: readonly string[]): string {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  const ours: Candidate = { option: "raft", paths: [builtIn] };
  const lines = [...candidates.slice(0, maxCommands), ours].map(({ option, paths }) => {
    const words = args.toSpliced(end, 0, `--${option}`, ...paths).map((word) => shellWord(word));
    return `\n  ${programCommand()} ${words.join(" ")}`;
  });
  const more = candidates.length - maxCommands;
  return lines.join("") + (more > 0 ? `\n  and ${more} more` : "");
}
