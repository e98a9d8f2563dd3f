// Removes the options that do not apply, so that no output claims them, and says why.

import type { ChosenOptions, Notice } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import {
  type CommandKind,
  defaultOptions,
  pickOptions,
  type SubjectKind,
  scopes,
  subjectKind,
} from "./scopes.ts";
import { choicesOf } from "./spec.ts";
import { flagOf, type OptionName, type Options, optionNames, optionTable } from "./table.ts";

const commandNames: Partial<Record<CommandKind, string>> = {
  run: "a local command",
  suite: "a replay of several logs",
  step: "a replay with --step or --break-at",
  compareResults: "a comparison of two directories",
};

/** Keeps the options that a command uses. Throws UserError. */
export function forCommand(chosen: ChosenOptions, command: CommandKind): ChosenOptions {
  const unused = optionNames.filter((name) => !scopes[name].commands.includes(command));
  return without(chosen, pickOptions(defaultOptions, unused), (name) => {
    const { commands, refusedBy } = scopes[name];
    const users = commands.map((each) => commandNames[each] ?? each).join(" and ");
    const why =
      `does not apply to ${commandNames[command] ?? `the command ${command}`}` +
      (commands.length > 2 ? "" : `, only to ${users}`);
    if (chosen.given.includes(name) && refusedBy?.includes(command))
      throw new UserError(`${flagOf(name)} ${why}: remove it`);
    return command === "worker" ? `${why}, which runs what serve asks for` : why;
  });
}

export const subjectNames: Readonly<Record<SubjectKind, string>> = {
  script: "TypeScript tests",
  realScript: "TypeScript tests in real time",
  go: "Go tests",
  realGo: "Go tests in real time",
  exec: "--exec",
};

/**
 * Keeps the options that apply to what is tested. Throws UserError, unless the subject is
 * `implied` by an argument, such as a log, and so the user may not have known it.
 */
export function forSubject(chosen: ChosenOptions, implied?: SubjectKind): ChosenOptions {
  const subject = implied ?? subjectKind(chosen.options);
  const unused = optionNames.filter((name) => !scopes[name].subjects.includes(subject));
  // `clock` is reset only for --exec, which runs in real time, so its neutral value is "real".
  const neutral = pickOptions({ ...defaultOptions, clock: "real" }, unused);
  return without(chosen, neutral, (name) => {
    const { subjects, refusedBy } = scopes[name];
    const needsClock =
      (subject === "realGo" && subjects.includes("go")) ||
      (subject === "realScript" && subjects.includes("script"));
    const why = needsClock
      ? "needs the virtual clock, but these tests run in real time"
      : `does not apply to ${subjectNames[subject]}`;
    if (implied || !refusedBy?.includes(subject)) return why;
    const needed = subjects.every((each) => each === "go" || each === "realGo") ? "--go" : "--exec";
    const lacksSubject = subject.endsWith("cript") && !subjects.includes("script");
    const value = choicesOf(optionTable[name]) ? ` ${chosen.options[name]}` : "";
    const advice = lacksSubject ? `needs ${needed}` : `${why}: remove it`;
    throw new UserError(`${flagOf(name)}${value} ${advice}`);
  });
}

/** These values turn an option off, so they need no notice where the option does not apply. */
const offValues: readonly unknown[] = [false, 0, "off", "none"];

/** Gives options their `neutral` values. `whyNot` is asked about each that this changes. */
function without(
  { options, given, notices, ...rest }: ChosenOptions,
  neutral: Partial<Options>,
  whyNot: (name: OptionName) => string,
): ChosenOptions {
  const added = optionNames
    .filter((name) => name in neutral && ![neutral[name], ...offValues].includes(options[name]))
    .flatMap((name) => {
      const why = whyNot(name);
      return given.includes(name) ? noEffect(name, `it ${why}`) : [];
    });
  return {
    options: { ...options, ...neutral },
    given: given.filter((name) => !(name in neutral)),
    notices: [...notices, ...added],
    ...rest,
  };
}

export function noEffect(name: OptionName, why: string): Notice {
  const qualifies = scopes[name].isCheck ? "missing" : undefined;
  return { text: `${flagOf(name)} has no effect: ${why}`, qualifies };
}

/** Prints the notices of a command that has no verdict to qualify. */
export function printNotices(notices: readonly Notice[]): void {
  for (const { text } of notices) process.stderr.write(`raft-stress: ${text}\n`);
}
