// Corrects the paths and commands of a shard, whose directory may come from another machine.

import { existsSync, readdirSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import type { ShardedCommand } from "@raft-stress/results/stored";
import { shellWord } from "@raft-stress/system/shell";
import { reportName } from "./log-store.ts";

const commandFields = ["command", "goOn", "replay", "text"];
const wordPattern = /(?:'[^'\n]*'|"[^"\n]*"|[^\s()])+/g;

/** Returns a copy of a shard's record that works here, with this program. */
export function relocated<
  T extends { plan: Pick<ShardedCommand, "program" | "cwd" | "directory"> },
>(record: T, directory: string, localProgram: string): T {
  const { program, cwd = ".", directory: shardDirectory } = record.plan;
  const movedPaths = new Map<string, string>();
  for (const name of readdirSync(directory)) {
    movedPaths.set(shellWord(join(shardDirectory, name)), shellWord(join(directory, name)));
    movedPaths.set(
      shellWord(resolve(cwd, shardDirectory, name)),
      shellWord(resolve(directory, name)),
    );
  }
  const hasCheckout = existsSync(cwd);
  // The shard's checkout corresponds to the current directory, unless it exists here too.
  const movedWord = (word: string) =>
    movedPaths.get(word) ??
    (hasCheckout ? word : word.replace(cwd + sep, () => process.cwd() + sep));
  const moved = (line: string) => {
    const [, label = "", rest = ""] = /^( *replay: )?(.*)/.exec(line)!;
    const command = rest.startsWith(`${program} `)
      ? localProgram + rest.slice(program!.length)
      : rest;
    const report = [shardDirectory, directory].map((each) => join(each, reportName));
    return label + command.replaceAll(wordPattern, movedWord).replace(report[0]!, () => report[1]!);
  };
  return JSON.parse(JSON.stringify(record), (field, value) => {
    if (typeof value !== "string") return value;
    if (field === "log") return join(directory, value.split(/[\\/]/).at(-1)!);
    return commandFields.includes(field) ? value.replaceAll(/.+/g, moved) : value;
  });
}
