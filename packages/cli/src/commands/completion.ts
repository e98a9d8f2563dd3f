// Prints a script for tab completion, generated from the tables of options and commands.

import {
  choicesOf,
  longName,
  type OptionSpec,
  optionNames,
  optionTable,
  summaryOf,
} from "@raft-stress/options";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { shQuote } from "@raft-stress/system/shell";
import { catalogue } from "@raft-stress/typescript";
import { manualPages } from "../terminal/manual.ts";
import { commands, nameOf } from "./table.ts";

interface Flag {
  readonly long: string;
  readonly letter?: string | undefined;
  readonly summary: string;
  /** What its argument completes to; undefined if it has none. */
  readonly values: readonly string[] | "files" | undefined;
  /** The only command that has it. */
  readonly command?: string;
}

const flags: readonly Flag[] = [
  ...optionNames.map((name): Flag => {
    const spec: OptionSpec<unknown, unknown> = optionTable[name];
    const { argument, letter, description } = spec;
    const values = /FILE|DIR|CMD/.test(argument ?? "") ? "files" : (choicesOf(spec) ?? []);
    const long = `${spec.default === true ? "no-" : ""}${longName(name)}`;
    return { long, letter, summary: summaryOf(description), values: argument ? values : undefined };
  }),
  ...commands.flatMap((command) =>
    Object.entries(command.flags ?? {}).map(([syntax, description]) => ({
      long: syntax.slice(2).split(" ")[0]!,
      summary: summaryOf(description),
      values: syntax.includes("<") ? [] : undefined,
      command: nameOf(command),
    })),
  ),
  { long: "help", letter: "h", summary: "Print the help", values: undefined },
  { long: "version", letter: "V", summary: "Print the version", values: undefined },
];

const commandNames = commands.map(nameOf).join(" ");
const withoutTests = commands
  .filter(({ syntax }) => !/TEST|PATTERN/.test(syntax))
  .map(nameOf)
  .join(" ");
const testNames = [...new Set(catalogue.flatMap(({ name, alias }) => [name, alias]))].join(" ");
const topics = () => `${commandNames} ${[...manualPages().keys()].join(" ")}`;
const spellings = ({ long, letter }: Flag) => [`--${long}`, ...(letter ? [`-${letter}`] : [])];

/** Returns the cases of a `case` statement that add the flags of each command to an array. */
function casesOfCommands(format: (flag: Flag) => string): string {
  const own = (name?: string) => flags.filter(({ command }) => command === name).map(format);
  const cases = commands.map(nameOf).filter((name) => own(name).length > 0);
  return [
    `local flags=(${own().join("\n    ")})`,
    "case $command in",
    ...cases.map((name) => `  ${name}) flags+=(${own(name).join(" ")}) ;;`),
    "esac",
  ].join("\n  ");
}

function bash(): string {
  const values = flags.flatMap((flag) => {
    const words = flag.values === "files" ? [] : flag.values;
    return words ? `${spellings(flag).join("|")}) words='${words.join(" ")}' ;;` : [];
  });
  // With -o default, an empty reply completes file names.
  return `_raft_stress() {
  local word=\${COMP_WORDS[COMP_CWORD]} command=\${COMP_WORDS[1]} words=
  ${casesOfCommands(({ long }) => `--${long}`)}
  [[ $word == T* && ' ${withoutTests} ' != *" $command "* ]] && words='${testNames}'
  case \${COMP_WORDS[COMP_CWORD-1]} in
    ${values.join("\n    ")}
    help) words='${topics()}' ;;
    completion) words='${shellNames}' ;;
  esac
  [[ $COMP_CWORD == 1 ]] && words+=' ${commandNames}'
  [[ $word == -* ]] && words=\${flags[*]}
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _raft_stress raft-stress
`;
}

function zsh(): string {
  const format = (flag: Flag) => {
    const { summary, values } = flag;
    const action = values && `:value:${values === "files" ? "_files" : `(${values.join(" ")})`}`;
    const rest = `[${summary.replaceAll(/[[\]\\]/g, "\\$&")}]${action ?? ""}`;
    return spellings(flag)
      .map((name) => shQuote(`*${name}${rest}`))
      .join(" ");
  };
  return `#compdef raft-stress
_raft-stress() {
  local command=$words[2] position=$CURRENT context state state_descr line
  local -A opt_args
  ${casesOfCommands(format)}
  _arguments $flags '*:argument:->argument' && return
  [[ $state == argument ]] || return
  [[ $PREFIX == T* ]] && compadd ${testNames}
  case $position:$command in
    2:*) compadd ${commandNames} ;;
    3:help) compadd ${topics()} ;;
    3:completion) compadd ${shellNames} ;;
    *) _files ;;
  esac
}
if [[ $funcstack[1] == _raft-stress ]]; then _raft-stress; else compdef _raft-stress raft-stress; fi
`;
}

function fish(): string {
  const after = (command: string) => `-n '__fish_seen_subcommand_from ${command}'`;
  const lines = [
    ...commands.map(
      (each) =>
        `-n __fish_use_subcommand -f -a ${nameOf(each)} -d ${shQuote(summaryOf(each.description))}`,
    ),
    ...flags.map(({ long, letter, summary, values, command }) => {
      const argument = values && (values === "files" ? "-r -F" : `-x -a '${values.join(" ")}'`);
      const words = [command && after(command), `-l ${long}`, letter && `-s ${letter}`, argument];
      return `${words.filter(Boolean).join(" ")} -d ${shQuote(summary)}`;
    }),
    `${after("help")} -f -a '${topics()}'`,
    `${after("completion")} -f -a '${shellNames}'`,
    `-n 'string match -q -- "T*" (commandline -ct)' -a '${testNames}'`,
  ];
  return lines.map((line) => `complete -c raft-stress ${line}\n`).join("");
}

const scripts = new Map(Object.entries({ bash, zsh, fish }));
const shellNames = [...scripts.keys()].join(" ");

export async function run([shell = ""]: readonly string[]): Promise<number> {
  const script = scripts.get(shell);
  if (script === undefined)
    throw new UserError(`completion: the shell must be bash, zsh or fish, got '${shell}'`);
  process.stdout.write(script());
  return exitCodes.passed;
}
