// Every word that is not a command selects tests. This recognises those that were probably meant as
// a command or as the value of an option. It only gives advice, and never changes the selection.

import { flagsOf, optionNames } from "@raft-stress/options";
import type { NoTestError, TestInfo } from "@raft-stress/runner/jobs";
import { nearestNames } from "@raft-stress/runner/jobs";
import { UserError } from "@raft-stress/system/exit-codes";
import { commands, nameOf } from "./table.ts";

interface CommandLine {
  readonly args: readonly string[];
  /** The arguments that select tests. */
  readonly patterns: readonly string[];
}

const needsNoCommand = "tests run without a command, so leave it out";

/** Advice for the commands of other test runners. */
const foreignCommands = new Map([
  ["run", needsNoCommand],
  ["test", needsNoCommand],
  ["watch", "did you mean --watch?"],
  ["version", "did you mean --version?"],
]);

const optionValue = /^(?:\d+|true|false|yes|no|on|off)$/;

/** Returns advice if the word looks like a value, and follows an option that takes none. */
function adviceForValue(word: string, { args }: CommandLine): string | undefined {
  if (!optionValue.test(word)) return undefined;
  const switches = optionNames
    .map(flagsOf)
    .filter((flags) => !/[<[]/.test(flags))
    .flatMap((flags) => flags.split(", "));
  const flag = args.find((each, i) => args[i + 1] === word && switches.includes(each));
  return flag && `${flag} takes no value`;
}

function adviceForCommand(word: string, { patterns }: CommandLine): string | undefined {
  return word === patterns[0] ? foreignCommands.get(word) : undefined;
}

function adviceForTypo(word: string, { patterns }: CommandLine): string | undefined {
  if (word !== patterns[0] || word.length < 3) return undefined;
  const names = [...commands.map(nameOf), "watch", "version"].filter((name) => name[0] === word[0]);
  const [nearest] = nearestNames(word, names, Math.min(2, word.length / 2));
  if (nearest === undefined) return undefined;
  return foreignCommands.get(nearest) ?? `did you mean 'raft-stress ${nearest}'?`;
}

/** Returns a sentence for each word that has probably selected tests by accident. */
export function selectionNotices(
  line: CommandLine,
  tests: readonly Pick<TestInfo, "name">[],
): readonly string[] {
  return line.patterns.flatMap((word) => {
    const isName = tests.some(({ name }) => name === word);
    const forCommand = isName ? undefined : adviceForCommand(word, line);
    const advice = adviceForValue(word, line) ?? forCommand;
    return advice === undefined ? [] : `'${word}' selected tests by name; ${advice}`;
  });
}

/** Adds what may have been meant by a word that matches no test. */
export function withSuggestion(error: NoTestError, line: CommandLine): UserError {
  const { word, similar, exitCode } = error;
  const advice =
    adviceForValue(word, line) ?? adviceForCommand(word, line) ?? adviceForTypo(word, line);
  if (advice === undefined) return error;
  const problem = similar.length > 0 ? error.message : `no test matches '${word}'`;
  return new UserError(`${problem}; ${advice}`, exitCode);
}
