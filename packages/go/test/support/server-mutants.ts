// examples/go-server with planted bugs. One build has all of them: FAULT selects one by its name.
import { fileURLToPath } from "node:url";
import { goSourcesIn, replaceIn, type Sources, sharedFixture } from "./go-directories.ts";

interface ServerFault {
  readonly name: string;
  readonly file: string;
  readonly from: string;
  /** `$&` is the text before the change, and FAULT whether this fault is selected. */
  readonly to: string;
}

export interface ServerMutant extends ServerFault {
  /** The method of `Raft` that has the bug. */
  readonly faultyFunction: string;
}

/** Each violates an invariant in some generated plan. */
export const serverMutants: readonly ServerMutant[] = [
  {
    name: "vote-not-persisted",
    faultyFunction: "RequestVote",
    file: "election.go",
    from: "r.votedFor = args.CandidateID\n\t\tr.persistTermAndVote()",
    to: "r.votedFor = args.CandidateID\n\t\tif !FAULT { r.persistTermAndVote() }",
  },
  {
    name: "votes-twice",
    faultyFunction: "RequestVote",
    file: "election.go",
    from: "canVote :=",
    to: "$& FAULT ||",
  },
  {
    name: "counts-old-vote",
    faultyFunction: "collectVote",
    file: "election.go",
    from: "r.currentTerm != args.Term",
    to: "!FAULT && $&",
  },
  {
    name: "commits-old-term",
    faultyFunction: "advanceCommitIndex",
    file: "replication.go",
    from: "r.termAt(index) == r.currentTerm",
    to: "(FAULT || $&)",
  },
  {
    name: "truncates-without-conflict",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "for i, entry := range args.Entries {",
    to: "if FAULT { r.log = r.log[:r.offset(args.PrevLogIndex+1)] }; $&",
  },
  {
    name: "match-index-from-own-log",
    faultyFunction: "sendEntries",
    file: "replication.go",
    from: "max(r.matchIndex[peer.id], args.PrevLogIndex+len(args.Entries))",
    to: "either(FAULT, r.lastIndex(), $&)",
  },
  {
    name: "compares-only-lengths",
    faultyFunction: "RequestVote",
    file: "election.go",
    from: "lastTerm := r.termAt(r.lastIndex())",
    to: "$&; if FAULT { lastTerm = args.LastLogTerm }",
  },
  {
    name: "follower-commits-too-far",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries))",
    to: "either(FAULT, min(args.LeaderCommit, r.lastIndex()), $&)",
  },
  {
    name: "term-goes-back",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "if args.Term < r.currentTerm {",
    to: "if FAULT { r.currentTerm = args.Term }; $&",
  },
  {
    name: "leader-overwrites-entry",
    faultyFunction: "Submit",
    file: "raft.go",
    from: "r.log = append(r.log, Entry{",
    to: "if FAULT && len(r.waiting) > maxBatch { r.log = r.log[:len(r.log)-1] }; $&",
  },
  {
    name: "skips-prev-log-term",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "r.termAt(args.PrevLogIndex) != args.PrevLogTerm",
    to: "!FAULT && $&",
  },
  {
    name: "entries-not-persisted",
    faultyFunction: "persistLog",
    file: "raft.go",
    from: "r.storage.Append(Record{From: from, Entries: r.log[r.offset(from):]})",
    to: "if !FAULT { $& }",
  },
  {
    name: "wins-with-too-few-votes",
    faultyFunction: "collectVote",
    file: "election.go",
    from: "r.isMajority(len(votes))",
    to: "$& || FAULT && len(votes) >= len(r.peers)/2",
  },
];

/** For tests with a plan of their own, or of a report. */
const otherFaults: readonly ServerFault[] = [
  { name: "wins-alone", file: "election.go", from: "r.isMajority(len(votes))", to: "FAULT || $&" },
  {
    name: "stops-committing",
    file: "replication.go",
    from: "r.isMajority(replicas)",
    to: "!(FAULT && index >= 150) && $&",
  },
  {
    name: "commits-alone",
    file: "replication.go",
    from: "if !hasReplied {",
    to: "$& if FAULT { r.commitIndex = r.lastIndex() }",
  },
  {
    name: "needs-all",
    file: "replication.go",
    from: "r.isMajority(replicas)",
    to: "$& && (!FAULT || replicas > 2)",
  },
  {
    name: "drops-data",
    file: "store.go",
    from: "maps.Copy(s.values, values)",
    to: "if !FAULT { $& }",
  },
];

const helpers = `package main

import ("context"; "errors"; "io"; "log"; "net/http"; "os"; "strings"; "time")

var fault = os.Getenv("FAULT")

func either(isFaulty bool, faulty, correct int) int {
	if isFaulty {
		return faulty
	}
	return correct
}

func submit(ctx context.Context, raft *Raft, command Command, mayRelay bool) (string, error) {
	isLong := len(command.Value) > 600
	switch {
	case fault == "handler-panics":
		log.SetOutput(io.Discard)
		panic("bad handler")
	case isLong && fault == "drops-long": return "", nil
	case isLong && fault == "cuts-long": command.Value = command.Value[:600]
	case isLong && fault == "refuses-long":
		log.Print("refused ", command.Value)
		return "", errors.New("too long: " + command.Value)
	}
	value, err := raft.Submit(ctx, command)
	if err != ErrNotLeader || fault != "retries" || command.Op != "PUT" || !mayRelay {
		return value, err
	}
	for attempt := range 2 * clusterSize {
		url := "http://" + httpAddress(attempt%clusterSize) + "/keys/" + command.Key + "?relayed"
		request, _ := http.NewRequestWithContext(ctx, "PUT", url, strings.NewReader(command.Value))
		if response, err := http.DefaultClient.Do(request); err == nil {
			response.Write(&strings.Builder{})
			if response.StatusCode == http.StatusOK { return "", nil }
		}
	}
	return "", errors.New("no server has taken the write")
}

func chatter(lines, bytes int) {
	for range lines {
		log.Print(strings.Repeat("x", bytes))
		time.Sleep(time.Millisecond)
	}
}

func init() {
	if len(os.Args) != 3 || os.Args[1] != "0" { return }
	switch fault {
	case "needs-all": go chatter(1, 2<<20)
	case "prints-gigabytes": go chatter(1200, 1<<20)
	}
}
`;

const example = fileURLToPath(new URL("../../../../examples/go-server", import.meta.url));

function faultySources(): Sources {
  const sources = goSourcesIn(example).set("faults.go", helpers);
  for (const { name, file, from, to } of [...serverMutants, ...otherFaults])
    replaceIn(sources, file, from, to.replace("FAULT", `(fault == "${name}")`));
  replaceIn(
    sources,
    "main.go",
    "raft.Submit(request.Context(), command)",
    'submit(request.Context(), raft, command, request.URL.RawQuery == "")',
  );
  return sources;
}

/** Returns the directory of the server. Tests must not write to it. */
export function faultyServer(): string {
  return sharedFixture("faulty-server", faultySources());
}

/**
 * Returns the directory of a variant that takes a snapshot only after 1,000 entries. Its test file
 * has no State, joins the servers, and runs the program from its files.
 */
export function unusualServer(): string {
  const sources = faultySources();
  const files = [...sources.keys()].filter((name) => /(?<!_test)\.go$/.test(name));
  replaceIn(sources, "raft.go", "snapshotThreshold = 50", "snapshotThreshold = 1000");
  replaceIn(sources, "cluster_test.go", '"."', files.map((name) => `"${name}"`).join());
  replaceIn(
    sources,
    "cluster_test.go",
    ") State(",
    `) LongLogWrites() int { return 2200 }
func (RaftStressCluster) AfterFirstStart(context.Context, int) error { return nil }
func (RaftStressCluster) state(`,
  );
  return sharedFixture("unusual-server", sources);
}
