// Says where each option applies, and whether it shapes a run. Logs, replays, printed commands,
// --resume, `merge`, workers, caches and the help all derive their options from this table.
import { type OptionName, type Options, optionNames, optionTable } from "./table.ts";

/** The kinds of tested code, as far as the options alone tell them apart. */
export const subjects = ["script", "realScript", "go", "realGo", "exec"] as const;
export type SubjectKind = (typeof subjects)[number];

export function subjectKind({ exec, go, clock }: Partial<Options>): SubjectKind {
  if (exec !== undefined) return "exec";
  if (go !== undefined) return clock === "real" ? "realGo" : "go";
  return clock === "real" ? "realScript" : "script";
}

/**
 * The commands that read options. `run` is the one without a name. `suite` and `step` are forms of
 * `replay`, and `compareResults` is a form of `compare`, that take fewer options.
 */
export const commandKinds = [
  ...(["run", "serve", "replay", "suite", "step", "logs", "list", "worker"] as const),
  ...(["bisect", "compare", "compareResults", "merge", "accept", "history"] as const),
  ...(["init", "report"] as const),
];
export type CommandKind = (typeof commandKinds)[number];

/**
 * - `code` names what is tested. A worker takes it only from its own command line, and compares it.
 * - `setup` prepares that code, which each machine may do in its own way.
 * - `run` shapes a run or its verdict.
 * - `process` is needed where a run is executed, but changes neither.
 * - `command` concerns the number of runs, their order, or the output.
 *
 * A log records the first three, which are the settings of its run.
 */
export type OptionRole = "code" | "setup" | "run" | "process" | "command";

interface Scope {
  readonly role: OptionRole;
  readonly subjects: readonly SubjectKind[];
  readonly commands: readonly CommandKind[];
  /** Whether it asks for a check or a fault, so that there is no pass without it. */
  readonly isCheck?: boolean;
  /** Where it is an error, and not just a warning, to give it although it does not apply. */
  readonly refusedBy?: readonly (SubjectKind | CommandKind)[];
  /** The subjects in which it has its role, if it is only a `command` option for the others. */
  readonly roleIn?: readonly SubjectKind[];
}

function scope(
  role: OptionRole,
  subjects: Scope["subjects"],
  commands: Scope["commands"],
  rest: Partial<Scope> = {},
): Scope {
  return { role, subjects, commands, ...rest };
}

const any = subjects;
const script = ["script", "realScript"] as const;
const anyGo = ["go", "realGo"] as const;
const external = [...anyGo, "exec"] as const;
const simulated = ["script", "go"] as const;

/** The commands that report runs of one subject, and those that report runs of any. */
const oneSubject = ["run", "serve", "replay"] as const;
const reporting = [...oneSubject, "suite"] as const;
/** The commands that end with a verdict and its qualifications. */
export const judging = [...reporting, "merge"] as const;
/** The commands in which the user chooses the number of runs. */
const counting = [...reporting, "compare"] as const;
/** The commands that can run every kind of subject, and all that execute many runs. */
const general = [...reporting, "bisect"] as const;
const executing = [...general, "compare"] as const;
const loading = [...executing, "step", "logs", "list"] as const;

const check = { isCheck: true };
const refused = { refusedBy: subjects };
const refusedCheck = { ...check, ...refused };
const notInSuite = { refusedBy: ["suite"] } as const;

export const scopes: Readonly<Record<OptionName, Scope>> = {
  workers: scope("command", any, [...executing, "worker"]),
  iter: scope("command", any, counting),
  sequential: scope("command", any, executing),
  loop: scope("command", any, counting),
  watch: scope("command", any, ["run"], notInSuite),
  growth: scope("command", any, counting),
  shard: scope("command", any, [...oneSubject, "compare"], notInSuite),
  loadLimit: scope("command", any, executing),

  raft: scope("code", script, [...general, "step", "logs", "list"], refused),
  kv: scope("code", script, [...loading, "init"], refused),
  tests: scope("code", script, [...loading, "init"], refused),
  clock: scope("run", [...script, ...anyGo], [...executing, "step"], refused),
  race: scope("run", ["script", ...external], [...executing, "step"], refusedCheck),
  skipInvariants: scope("run", [...script, "go"], [...executing, "step"], { refusedBy: ["exec"] }),
  timeout: scope("run", any, executing),

  go: scope("code", anyGo, [...general, "logs", "list", "worker", "init", "merge"], refused),
  tags: scope("code", anyGo, [...general, "logs", "list", "worker"], refused),
  testArgs: scope("code", anyGo, [...general, "list", "worker"], refused),
  goNames: scope("run", ["go"], [...general, "logs"]),
  engine: scope("run", ["go"], [...general, "logs"], {
    refusedBy: ["realScript", "realGo", "exec"],
  }),
  plan: scope("run", [...script, "go"], [...general, "step"], refusedCheck),
  workloads: scope("run", ["go"], general, refusedCheck),
  checkState: scope("run", simulated, general, refusedCheck),
  checkFields: scope("run", simulated, general, refusedCheck),
  assertions: scope("run", ["go"], general, refusedCheck),
  schedules: scope("run", ["go"], general, refusedCheck),
  slowLines: scope("run", ["go"], general, refusedCheck),
  maxStall: scope("run", ["go"], general, refusedCheck),
  startTime: scope("run", ["go"], general, refusedCheck),
  shuffle: scope("run", anyGo, general, refusedCheck),
  testOrder: scope("run", anyGo, general, refusedCheck),
  repeat: scope("run", anyGo, general),
  vet: scope("run", anyGo, general),
  codeHooks: scope("run", ["go"], general),
  fastMachine: scope("run", ["go"], general),
  coverprofile: scope("command", anyGo, oneSubject, { refusedBy: [...subjects, "suite"] }),

  exec: scope("code", ["exec"], [...general, "worker"]),
  shell: scope("code", ["exec"], [...general, "worker"], refused),
  failOnFlaky: scope("run", ["exec"], general, refusedCheck),
  before: scope("setup", external, [...general, "logs", "worker"]),
  // These also apply to simulated Go tests, because such a test may fall back to real time.
  timeoutSignal: scope("process", external, general),
  grace: scope("process", external, general),
  keepHung: scope("process", external, general),
  logLimit: scope("process", external, general),

  seed: scope("command", any, [...executing, "step"]),
  checkDeterminism: scope("run", simulated, executing, refusedCheck),

  failFast: scope("command", any, counting),
  bail: scope("command", any, counting),
  maxFailures: scope("command", any, counting),
  for: scope("command", any, executing),
  until: scope("command", any, [...counting, "merge"], check),
  require: scope("command", any, judging, check),
  strict: scope("command", any, judging, check),

  output: scope("command", any, judging),
  resume: scope("command", any, oneSubject, notInSuite),
  verbose: scope("process", any, [...executing, "step", "logs"]),
  archive: scope("process", any, reporting),
  maxLogs: scope("command", any, reporting),
  timing: scope("process", any, judging),
  stats: scope("command", any, judging),
  coverage: scope("run", [...script, ...anyGo], oneSubject, { ...notInSuite, roleIn: ["go"] }),
  report: scope("command", any, judging),
  explainBudget: scope("command", simulated, reporting),
  json: scope("command", any, [...judging, "logs"]),
  junit: scope("command", any, judging),
  summary: scope("command", any, judging),
  history: scope("command", any, [...oneSubject, "merge", "history"], { ...check, ...notInSuite }),
  accepted: scope("command", any, [...executing, "merge", "accept"]),
  reporter: scope("command", any, judging),
  progress: scope("command", any, reporting),
  color: scope("command", any, commandKinds),
  quiet: scope("command", any, [...judging, "logs", "worker"]),
  slow: scope("command", any, reporting),

  redis: scope("command", any, ["serve", "worker"], { refusedBy: commandKinds }),
  config: scope("command", any, commandKinds),
  profile: scope("command", any, commandKinds),
  dryRun: scope("command", any, [...reporting, "accept"], {
    refusedBy: ["worker", "bisect", "compare"],
  }),
};

export const settingRoles: readonly OptionRole[] = ["code", "setup", "run"];

/** Returns the options that have one of these roles: for one subject, or else for any. */
export function namesWithRole(
  roles: readonly OptionRole[],
  subject?: SubjectKind,
): readonly OptionName[] {
  return optionNames.filter((name) => {
    const { role, subjects, roleIn = subjects } = scopes[name];
    return roles.includes(role) && (subject === undefined || roleIn.includes(subject));
  });
}

export function pickOptions(from: Partial<Options>, names: readonly OptionName[]) {
  return Object.fromEntries(names.map((name) => [name, from[name]])) as Partial<Options>;
}

export const defaultOptions = Object.fromEntries(
  optionNames.map((name): [OptionName, unknown] => [name, optionTable[name].default]),
) as Partial<Options> as Options;

/** Returns the options with these roles that apply to their subject, and are not defaults. */
export function settingsOf(options: Partial<Options>, roles = settingRoles): Partial<Options> {
  const isSet = (name: OptionName) =>
    options[name] !== undefined && options[name] !== defaultOptions[name];
  return pickOptions(options, namesWithRole(roles, subjectKind(options)).filter(isSet));
}

/** Returns those of the named options whose values differ. An absent one has its default. */
export function differingOptions(
  one: Partial<Options>,
  other: Partial<Options>,
  names: readonly OptionName[],
): readonly OptionName[] {
  const text = (options: Partial<Options>, name: OptionName) =>
    JSON.stringify(options[name] ?? defaultOptions[name]);
  return names.filter((name) => text(one, name) !== text(other, name));
}
