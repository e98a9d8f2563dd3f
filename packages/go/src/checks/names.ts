// The user's names for the RPCs and fields of Figure 2. runtime/network_fields.go applies them.

const paperNames = [
  ...["RequestVote", "AppendEntries", "InstallSnapshot", "Term", "LastLogIndex", "LastLogTerm"],
  ...["VoteGranted", "PrevLogIndex", "PrevLogTerm", "Entries", "LeaderCommit", "Success"],
  ...["LastIncludedIndex", "LastIncludedTerm"],
];

/** Says what is wrong with a list such as `LeaderCommit=Committed,AppendEntries=Sync`. */
export function whyNotNames(list: string): string | undefined {
  const isPair = (pair: string) =>
    paperNames.includes(/^\s*(\w+)\s*=\s*\p{Lu}[\p{L}\d_]*\s*$/u.exec(pair)?.[1] ?? "");
  const wrong = list.split(",").find((pair) => !isPair(pair));
  if (wrong === undefined) return undefined;
  return (
    "must be pairs such as LeaderCommit=Committed, with a name of the paper and then an " +
    `exported one of the lab, got '${wrong}'; the names of the paper are ${paperNames.join(", ")}`
  );
}
