import type { Gap } from "@raft-stress/go/raft";
import {
  extentInGo,
  type GoInput,
  goInputs,
  invariantKeys,
  invariants,
} from "@raft-stress/results";
import { missingNetworkHooks } from "./instrumentation.ts";

/**
 * The hooks in a lab's servers, the inputs that each provides, and the reason to give if it is
 * missing.
 */
const serverHooks: readonly (Gap & { readonly hook: string })[] = [
  { hook: "getState", inputs: ["getState"], reason: "there is no method GetState() (int, bool)" },
  { hook: "save", inputs: ["saves"], reason: "there is no Persister with a method Save" },
  { hook: "receive", inputs: ["commands"], reason: "nothing receives from a chan ApplyMsg" },
];

/** Returns what cannot be checked, given the hooks that were inserted into the compiled tests. */
export function gapsInHooks(hooks: readonly string[], network = "labrpc"): readonly Gap[] {
  if (!["make", "getState", "receive"].some((hook) => hooks.includes(hook))) {
    // Some MIT labs have a network but no Raft. In another course, Raft may just use different
    // names.
    const reason = `package ${network} looks like labrpc, but no Raft with known names was found`;
    return network === "labrpc" ? [] : [{ inputs: goInputs, reason }];
  }
  const missing = missingNetworkHooks(hooks).join(", ");
  if (missing !== "")
    return [{ inputs: goInputs, reason: `labrpc differs from the course's in ${missing}` }];
  if (hooks.includes("make")) return serverHooks.filter(({ hook }) => !hooks.includes(hook));
  const parameters = "[]*labrpc.ClientEnd, int, *Persister and chan ApplyMsg";
  return [{ inputs: goInputs, reason: `no function has the parameters of Make: ${parameters}` }];
}

const maxNames = 6;

/** Returns a line that names the invariants affected by a gap, and its reason. */
export function gapLine({ inputs, reason, advice, isOccasional }: Gap): string {
  if (inputs.length === 0) return reason;
  const [lost, weakened] = [namesWith("none", inputs), namesWith("part", inputs)];
  // Only count the invariants here, so that the advice does not get lost behind their names.
  if (advice && lost.length > 0)
    return `${reason}, so ${lost.length} invariants are off. ${advice}`;
  // A lab that has only its elections so far lacks most of them.
  if (lost.length > maxNames && !isOccasional && namesWith("all", inputs).length > 0)
    return `${reason}, so ${lost.length} invariants are off`;
  const [none, part] = [lost.join(", "), weakened.join(", ")];
  if (namesWith("all", inputs).length === 0 && part === "")
    return `no invariant is checked: ${reason}`;
  const lists = [none && `not checked: ${none}`, part && `partly checked: ${part}`];
  const scope = isOccasional ? " (only in the affected runs)" : "";
  const line = `${reason}; ${lists.filter((list) => list !== "").join("; ")}${scope}`;
  return advice ? `${line}. ${advice}` : line;
}

/** Returns the names of the invariants that these gaps prevent from being checked at all. */
export function uncheckedWith(gaps: readonly Gap[]): readonly string[] {
  return gaps.length === 0
    ? []
    : namesWith(
        "none",
        gaps.flatMap(({ inputs }) => inputs),
      );
}

/** Returns the names of the invariants that are off or incomplete because of a gap. */
export function weakenedBy({ inputs }: Gap): readonly string[] {
  return [...namesWith("none", inputs), ...namesWith("part", inputs)];
}

/** Leaves out the gaps that weaken only invariants which the user has skipped. */
export function relevantGaps(gaps: readonly Gap[], skipped: readonly string[] = []) {
  return gaps.filter((gap) => {
    const names = weakenedBy(gap);
    return names.length === 0 || names.some((name) => !skipped.includes(name));
  });
}

function namesWith(extent: ReturnType<typeof extentInGo>, missing: readonly GoInput[]) {
  return invariantKeys
    .filter((key) => extentInGo(key) === "all" && extentInGo(key, missing) === extent)
    .map((key) => invariants[key].name);
}
