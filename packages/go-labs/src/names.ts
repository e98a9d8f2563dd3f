// The user's names for the RPCs and fields of Figure 2. recognition/recognise.ts applies them.
import { isStateNameList } from "@raft-stress/go/names";

export const paperNames = [
  ...["RequestVote", "AppendEntries", "InstallSnapshot", "Term", "LastLogIndex", "LastLogTerm"],
  ...["VoteGranted", "PrevLogIndex", "PrevLogTerm", "Entries", "LeaderCommit", "Success"],
  ...["LastIncludedIndex", "LastIncludedTerm"],
];

/** A pair of --go-names, such as `LastIncludedIndex=Snapshot.Index` or `Success=Status:OK`. */
export interface NamePair {
  readonly text: string;
  readonly paper: string;
  readonly own: string;
  /** The values of a result that mean yes. */
  readonly values: readonly string[];
}

const pairPattern =
  /^\s*(\w+)\s*=\s*((?:\p{Lu}[\p{L}\d_]*\.)*\p{Lu}[\p{L}\d_]*)((?::[^:]*?)*)\s*$/u;

/** Returns undefined unless the text is a list such as `Term=Epoch,AppendEntries=Sync`. */
export function parseNames(list: string): readonly NamePair[] | undefined {
  const pairs = list.split(",").map((text) => {
    const [, paper = "", own = "", values = ""] = pairPattern.exec(text) ?? [];
    return { text: text.trim(), paper, own, values: values.split(":").slice(1) };
  });
  return pairs.every(({ paper }) => paperNames.includes(paper)) ? pairs : undefined;
}

/** A list names either the messages of a lab or the state of real servers. */
export function isNameList(list: string): boolean {
  return parseNames(list) !== undefined || isStateNameList(list);
}
