import { type InvariantInput, invariants, invariantsWith } from "@raft-stress/results";

/** The ways in which Raft libraries differ, as far as the checks are concerned. */
export interface LibraryTraits {
  /**
   * Whether the library persists its state and sends its messages itself. Otherwise it queues both
   * for the application, and a message is known to have been sent only once it arrives.
   */
  readonly doesIo: boolean;
  /** When a membership change takes effect. The paper's rules are for `appended`. */
  readonly membersChangeWhen: "appended" | "applied";
}

/** Returns what the hooks in a library supply. */
export function inputsOf(traits: LibraryTraits): readonly InvariantInput[] {
  const inputs: InvariantInput[] = [
    "role",
    "vote",
    "log",
    "knownLog",
    "logEvents",
    "handling",
    "members",
  ];
  if (traits.doesIo) inputs.push("savedVote");
  if (traits.membersChangeWhen === "appended") inputs.push("appendedMembers");
  return inputs;
}

/** Returns the names of the invariants that are checked only in other libraries. */
export function uncheckedFor(traits: LibraryTraits): readonly string[] {
  const checked = invariantsWith(inputsOf(traits));
  return invariantsWith(inputsOf({ doesIo: true, membersChangeWhen: "appended" }))
    .filter((key) => !checked.includes(key))
    .map((key) => invariants[key].name);
}
