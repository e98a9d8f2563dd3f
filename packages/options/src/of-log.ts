// Combines the settings of a log with the options of the command that repeats its run.

import type { ChosenOptions } from "@raft-stress/runner/settings";
import { forSubject } from "./applicable.ts";
import { setNamedBuiltIns } from "./invocation.ts";
import { pickOptions, settingsOf, subjectKind } from "./scopes.ts";
import { subjectTypeOf } from "./subjects.ts";
import type { OptionName, Options } from "./table.ts";
import { namesCode } from "./table.ts";
import { nearbyCode } from "./user-code.ts";

/**
 * The rule of every replay: the command line overrides what is `recorded`, which overrides the
 * environment and the configuration file.
 */
export function withOverrides(recorded: Partial<Options>, chosen: ChosenOptions): ChosenOptions {
  const { options, given } = chosen;
  return { ...chosen, options: { ...options, ...recorded, ...pickOptions(options, given) } };
}

/** Applies the command line to a log, whose kind of tests no option can change. */
export function forLog(logged: Partial<Options>, chosen: ChosenOptions): ChosenOptions {
  const { options } = chosen;
  const hasProfile = chosen.given.includes("coverprofile") && logged.go !== undefined;
  const given = chosen.given.concat(hasProfile ? "coverage" : []);
  const all = withOverrides(logged, { ...chosen, given });
  const go = logged.go && all.options.go;
  const subject = subjectKind({ go, exec: logged.exec, clock: all.options.clock });
  // Another clock may leave settings of the log without effect, too.
  const isOtherClock = given.includes("clock") && options.clock !== logged.clock;
  const lost = isOtherClock ? (Object.keys(settingsOf(logged)) as OptionName[]) : [];
  const kept = forSubject({ ...all, given: [...given, ...lost] }, subject);
  return { ...kept, given: kept.given.filter((name) => given.includes(name)) };
}

/** A log may test built-in code where a command without a log would test the user's. */
export async function nameBuiltIns(logged: Options, { options }: ChosenOptions): Promise<void> {
  if (subjectTypeOf(logged).usesProcesses || logged.raft !== undefined) return;
  if (options.kv !== undefined && logged.kv === undefined) setNamedBuiltIns(["raft", "kv"]);
  else if (namesCode(options) || (await nearbyCode(process.cwd()))) setNamedBuiltIns(["raft"]);
}
