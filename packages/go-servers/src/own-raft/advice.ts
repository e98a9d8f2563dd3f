// Tells the user which fields of a hand-written Raft are read, and how to correct that.

import { type StateName, stateNames, statePairsIn } from "@raft-stress/go/names";
import type { OwnRaftFacts, StateLayout, StateReading } from "@raft-stress/go/raft";
import { checkedWith, gapTexts } from "@raft-stress/go/raft";
import { type InvariantKey, invariants } from "@raft-stress/results";

export const layoutIn = (binaries: readonly OwnRaftFacts[]) =>
  binaries.findLast(({ stateLayout }) => stateLayout)?.stateLayout;

/** Returns the invariants that `readingLines` counts. `skipped` is from --skip-invariants. */
export function announcedInvariants(
  reading: StateReading | undefined,
  skipped: readonly string[],
): readonly InvariantKey[] {
  if (reading === undefined) return [];
  return checkedWith(reading.gaps).filter((key) => !skipped.includes(invariants[key].name));
}

/** Returns the lines to print once, after the trial run. `names` is the value of --go-names. */
export function readingLines(
  reading: StateReading | undefined,
  binaries: readonly OwnRaftFacts[],
  names: string | undefined,
  skipped: readonly string[] = [],
): readonly string[] {
  const layout = layoutIn(binaries);
  if (layout === undefined && !binaries.some(({ whyUnobserved }) => whyUnobserved)) return [];
  const gaps = reading?.gaps ?? { role: whyNoReading(binaries) };
  const lines = gapTexts(gaps).map((text) => `not checking ${text}`);
  if (reading !== undefined && gaps.role === undefined) {
    const count = announcedInvariants(reading, skipped).length;
    lines.unshift(`checking ${count} invariants on ${sourcesOf(reading)}`);
    if (reading.isJoined && gaps.majority === undefined)
      lines.push("the servers are joined, so quorums are checked once a run shows that they vote");
  }
  if (layout !== undefined && wouldNameHelp(reading, layout, names))
    lines.push(
      `if the struct ${layout.root} has what is missing, correct this option and pass it: ` +
        `--go-names ${completeOption(layout, names, reading)}`,
    );
  return lines;
}

function sourcesOf({ root, fields, hasStore, gaps }: StateReading): string {
  const names: StateName[] = ["CurrentTerm"];
  if (gaps.vote === undefined) names.push("VotedFor");
  names.push("Role");
  if (gaps.log === undefined) names.push("CommitIndex", "Log", "SnapshotIndex");
  const paths = names.flatMap((name) => (name === "Log" && hasStore ? [] : (fields[name] ?? [])));
  const store = hasStore && gaps.log === undefined ? `; and on the calls of ${fields.Log}` : "";
  return `these fields of ${root}: ${paths.join(", ")}${store}`;
}

/** A name helps with a part that some field could be, or for which the user's name was wrong. */
function wouldNameHelp(
  reading: StateReading | undefined,
  { nameable = [] }: StateLayout,
  names: string | undefined,
): boolean {
  const suspects = reading === undefined ? (["CurrentTerm", "Role"] as const) : reading.suspects;
  const open = [...nameable, ...statePairsIn(names).map(({ name }) => name)];
  return suspects?.some((part) => open.includes(part)) ?? false;
}

/** Continues "because ...", for servers that have reported no state. */
export function whyNoReading(binaries: readonly OwnRaftFacts[]): string {
  const whyUnobserved = binaries.find((each) => each.whyUnobserved)?.whyUnobserved;
  if (whyUnobserved !== undefined) return whyUnobserved.replace(/^because /, "");
  const layout = layoutIn(binaries);
  if (layout === undefined)
    return (
      "the servers use neither hashicorp/raft nor etcd-io/raft, and no struct in their own code " +
      "has Raft's state (see raft-stress help go-invariants)"
    );
  if (layout.paths.CurrentTerm === undefined) return `no term was found in ${layout.root}`;
  if (layout.paths.Role === undefined) return `no role was found in ${layout.root}`;
  return `the trial run read no state from a *${layout.root} (see raft-stress help go-invariants)`;
}

function completeOption(
  { paths, guesses, nameable, candidates }: StateLayout,
  names: string | undefined,
  reading: StateReading | undefined,
): string {
  const given = statePairsIn(names);
  const hasStore = candidates?.[0]?.parts.Log.some(({ store }) => store !== undefined);
  const pairs = stateNames.flatMap((name) => {
    // To name a slice would rule out the stores.
    if (name === "Log" && hasStore) return [];
    const found = paths[name]?.[0]?.join(".");
    if (found !== undefined)
      return given.find((it) => it.name === name)?.text ?? `${name}=${found}`;
    const guess = guesses[name];
    const isSuspect = reading?.suspects?.some((part) => part === name);
    const isRefuted = isSuspect && reading?.fields[name] === guess;
    if (guess !== undefined) return `${name}=${isRefuted ? "FIELD" : guess}`;
    return nameable?.some((part) => part === name) ? `${name}=FIELD` : [];
  });
  return pairs.join();
}

const expectedFields: Readonly<Record<StateName, string>> = {
  CurrentTerm: "an integer field that the code changes",
  VotedFor: "a field with a server's ID that the code changes",
  Role: "a field with its values, as in Role=mode:Primary:Electing",
  CommitIndex: "an integer field that the code changes",
  Log: "a slice of structs that have a term (name it with EntryTerm)",
  SnapshotIndex: "an integer field that the code changes, and a log",
  EntryTerm: "an integer field of the log's entries",
  EntryIndex: "an integer field of the log's entries",
};

/** Returns a warning for each pair of --go-names that names nothing in the servers. */
export function unusedNameLines(binaries: readonly OwnRaftFacts[], names: string | undefined) {
  const layout = layoutIn(binaries);
  const whyUnused = (text: string) => {
    const [pair] = statePairsIn(text);
    if (pair === undefined) return `the names for real servers are ${stateNames.join(", ")}`;
    if (layout === undefined) return "no hand-written Raft is observed in these servers";
    if (layout.paths[pair.name] !== undefined) return undefined;
    return `${layout.root} has no such ${pair.own}; expected ${expectedFields[pair.name]}`;
  };
  return (names?.split(",") ?? []).flatMap((text) => {
    const why = whyUnused(text);
    return why === undefined ? [] : `--go-names ${text.trim()} matches nothing: ${why}`;
  });
}
