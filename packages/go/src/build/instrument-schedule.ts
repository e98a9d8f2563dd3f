import { type Change, changeCode, codeOnly } from "./go-text.ts";

/** Returns the names of functions that any of the sources starts with `go NAME(...)`. */
export function startedFunctions(sources: Iterable<string>): ReadonlySet<string> {
  const starts = /\bgo\s+(?!func\b)(?:[\w.[\]]+\.)?(\w+)\(/g;
  const found = [...sources].flatMap((source) => [...codeOnly(source).matchAll(starts)]);
  return new Set(found.map(([, name]) => name!));
}

/** All loops except those over a `range`, which end. A brace in brackets begins a literal. */
const loops: Change = [
  /\bfor\b(?![^\n{]*\brange\b)([^\n{}]*)\{/g,
  (found, head) =>
    head!.split(/[([]/).length === head!.split(/[)\]]/).length
      ? `${found} raftStressLoop();`
      : found,
];

/** The places before the statements `x.mu.Lock()` and `x.mu.RLock()`. */
const locks: Change = [
  /(?:^|[{;])[ \t]*(?=(?:\w+(?:\[[^\]\n]*\])?\.)+R?Lock\(\))/gm,
  (found) => `${found}raftStressLock(); `,
];

/**
 * Inserts calls at which a schedule may delay a goroutine: when it starts, and before it takes a
 * lock. `delays` is false for the labs' own files, which get no such calls. Loops get a call that
 * yields from time to time, because a run has one processor and no preemption.
 */
export function instrumentSchedule(
  source: string,
  started: ReadonlySet<string>,
  delays: boolean,
): string {
  const start = (found: string) => `${found} raftStressStart();`;
  const starts: readonly Change[] = [
    [/\bgo\s+func\((?:\b(?:interface|struct) ?\{\}|[^\n{])*\{/g, start],
    [
      /^func (?:\([^)\n]*\) )?(\w+)\([^\n]*\{(?=[ \t]*$)/gm,
      (found, name) => (started.has(name!) ? start(found) : found),
    ],
  ];
  return changeCode(source, delays ? [...starts, loops, locks] : [loops]);
}
