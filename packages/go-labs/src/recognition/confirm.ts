// Confirms inferences on the messages of runs, so that a wrong one cannot cause a false alarm.

import { type RequestNumbers, type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";
import { invariants } from "@raft-stress/results";
import { isInferred, isZero, type Reading, type Rpc, withoutInferences } from "./handlers.ts";

const { requestVote, appendEntries, installSnapshot } = rpcKinds;

/** A call, read as the inferences say. */
export interface ListedCall extends RequestNumbers {
  readonly kind: RpcKind;
  readonly from: number;
  readonly to: number;
  /** VoteGranted or Success, once there is a reply. */
  isGranted?: boolean | undefined;
}

/**
 * What the values of a run say about a field. They `fit` if they are related to other values as in
 * any Raft. They `single out` the field if the other fields of Figure 2 would not have fitted.
 */
type Finding = "contradict" | "say nothing" | "fit" | "single out";

function finding(holds: boolean, fits: boolean, singlesOut: boolean): Finding {
  if (!holds) return "contradict";
  return !fits ? "say nothing" : singlesOut ? "single out" : "fit";
}

/** Judges the fields of one Raft group. `calls` are in the order in which they were sent. */
class Values {
  readonly #calls: readonly ListedCall[];
  readonly #votes: readonly ListedCall[];
  readonly #appends: readonly ListedCall[];
  /** The terms of the entries that were sent, by index. */
  readonly #log = new Map<number, Set<number>>();

  constructor(calls: readonly ListedCall[]) {
    this.#calls = calls;
    this.#votes = this.#of(requestVote);
    this.#appends = this.#of(appendEntries);
    for (const { index, terms = [] } of this.#appends)
      for (const [i, term] of Array.from(terms).entries())
        this.#log.set(index + 1 + i, (this.#log.get(index + 1 + i) ?? new Set()).add(term));
  }

  #of(kind: RpcKind) {
    return this.#calls.filter((call) => call.kind === kind);
  }

  /** Judges a field, or without `reading` that a method is of its kind. */
  about(kind: RpcKind, reading?: Reading): Finding {
    if (reading === undefined) return kind === requestVote ? this.#granted() : this.#position(kind);
    if (reading.part === "entry") return this.#entryTerms();
    if (reading.role === "Term") return this.#term(kind);
    if (reading.role === "LeaderCommit") return this.#commit();
    if (reading.role !== "Result") return this.#position(kind);
    const found = kind === requestVote ? this.#granted() : this.#success();
    // If the zero value means yes, a stale request must be seen to get an explicit no.
    const isYesByDefault = reading.yes?.some((name) => isZero(reading.field, name));
    const stale = isYesByDefault && found !== "contradict" ? this.#staleResults(kind) : [false];
    return stale.includes(true) ? "contradict" : stale.includes(false) ? found : "say nothing";
  }

  /** Judges the term: a leader sends requests only in a term in which it has requested votes. */
  #term(kind: RpcKind): Finding {
    const led = kind === requestVote ? this.#appends : this.#of(kind);
    const elections = new Set(this.#votes.map(({ from, term }) => `${from} ${term}`));
    const holds = elections.size === 0 || led.every((it) => elections.has(`${it.from} ${it.term}`));
    const fits = elections.size > 0 && led.some(({ from, term }) => term > 0 && term !== from);
    return finding(holds, fits, new Set(led.map(({ term }) => term)).size > 1);
  }

  /** Judges the entries' terms: each is that of an election, and at most that of its request. */
  #entryTerms(): Finding {
    const elections = new Set(this.#votes.map(({ term }) => term));
    const holds = this.#appends.every(({ term, terms = [] }) =>
      Array.from(terms).every((each) => each <= term && (each <= 0 || elections.has(each))),
    );
    const all = [...this.#log.values()].flatMap((terms) => [...terms]).filter((term) => term > 0);
    return finding(holds, all.length > 1, new Set(all).size > 1);
  }

  /** Judges the index and the log term of a request, which must name an entry that was sent. */
  #position(kind: RpcKind): Finding {
    const calls = this.#of(kind);
    const isEntry = ({ index, logTerm }: ListedCall) => this.#log.get(index)?.has(logTerm);
    const telling = calls.filter((call) => isEntry(call) && call.index !== call.logTerm);
    const fits = telling.length > 0;
    if (kind === installSnapshot) {
      const isContinued = ({ to, index }: ListedCall) =>
        this.#appends.some((next) => next.to === to && next.index === index);
      return finding(calls.every(isEntry), telling.some(isContinued), true);
    }
    const isOlder = telling.some(({ term, logTerm }) => logTerm < term);
    const isPast = calls.every(({ term, logTerm }) => logTerm <= term);
    // An unknown entry contradicts nothing here, because a candidate's may never have been sent.
    if (kind === requestVote) return finding(isPast, fits, isOlder);
    const holds = isPast && calls.every((call) => call.logTerm <= 0 || isEntry(call) !== false);
    // An index that is off by one fits too, so also check that the log begins where the votes say.
    const start = Math.min(...this.#log.keys()) - 1;
    const isAnchored = !fits || start === Math.min(0, this.#votes[0]?.index ?? start);
    const differs = telling.some(({ index, commit }) => index !== commit);
    return finding(holds && isAnchored, fits, isOlder && differs);
  }

  /** Judges LeaderCommit: some follower has accepted all that a leader announces as committed. */
  #commit(): Finding {
    let accepted = 0;
    let holds = true;
    for (const { kind, index, terms, commit = 0, isGranted } of this.#calls) {
      if (kind !== appendEntries) continue;
      holds &&= commit <= accepted;
      if (isGranted !== false) accepted = Math.max(accepted, index + (terms?.length ?? 0));
    }
    const fits = this.#appends.some(({ commit = 0, term }) => commit > 1 && commit !== term);
    const differs = this.#appends.some(({ commit = 0, index }) => commit > 0 && commit !== index);
    return finding(holds, fits, differs);
  }

  #success(): Finding {
    const fits = this.#appends.some(({ isGranted, terms }) => isGranted && terms?.length);
    return finding(this.#commit() !== "contradict", fits, this.#refusesLatest(appendEntries));
  }

  /** Judges VoteGranted: each leader was granted a vote in its term. */
  #granted(): Finding {
    const granted = this.#votes.filter(({ isGranted }) => isGranted);
    const winners = new Set(granted.map(({ from, term }) => `${from} ${term}`));
    const holds = this.#appends.every(({ from, term }) => winners.has(`${from} ${term}`));
    const hasLeader = this.#appends.length > 0;
    return finding(holds, hasLeader, this.#refusesLatest(requestVote));
  }

  /** Returns the results of the requests to servers that had already requested a later term. */
  #staleResults(kind: RpcKind): readonly (boolean | undefined)[] {
    const terms: number[] = [];
    return this.#calls.flatMap((call) => {
      terms[call.from] = call.term;
      return call.kind === kind && call.term < (terms[call.to] ?? 0) ? [call.isGranted] : [];
    });
  }

  /** Reports whether a request of the latest term was refused, which rules out other flags. */
  #refusesLatest(kind: RpcKind): boolean {
    let latest = 0;
    return this.#calls.some((call) => {
      latest = Math.max(latest, call.term);
      return call.kind === kind && call.term === latest && call.isGranted === false;
    });
  }
}

/**
 * The course's tests whose messages confirm inferences, of Raft or else of a service. The first has
 * no faults. Refusals, snapshots and elections with a log need a server that is disconnected for a
 * while, but no crash and no lost message.
 */
const confirmingTests: readonly { name: RegExp; kinds: readonly RpcKind[] }[] = [
  {
    name: /^Test(?:BasicAgree|Basic|StaticShards|StaticOneShardGroup)(?:\d\w)?$/,
    kinds: [requestVote, appendEntries],
  },
  { name: /^Test(?:Rejoin|OnePartition)(?:\d\w)?$/, kinds: [requestVote, appendEntries] },
  { name: /^Test(?:SnapshotInstall|SnapshotRPC)(?:\d\w)?$/, kinds: [installSnapshot] },
  { name: /^TestBackup(?:\d\w)?$/, kinds: [requestVote, appendEntries] },
];

/** Every command confirms with this job, so that all infer the same and seeds keep their runs. */
const confirmingJob = {
  seed: "0000000000000001",
  variation: { schedules: "in-turn" },
  isHarsh: false,
  timeoutMs: 15_000,
  isTrial: true,
  listsCalls: true,
  skippedInvariants: Object.values(invariants).map(({ name }) => name),
};

/**
 * Returns the RPCs with a guess in the place of each inference that the values do not confirm. It
 * runs tests only while an inference is undecided, and the first decision stands.
 */
export async function confirmed(
  rpcs: readonly Rpc[],
  tests: readonly string[],
  run: (job: typeof confirmingJob & { test: string }) => Promise<readonly ListedCall[]>,
): Promise<readonly Rpc[]> {
  const decisions = new Map<Rpc | Reading, boolean>();
  for (const { name, kinds } of confirmingTests) {
    const open = rpcs
      .filter(({ basis }) => basis !== "guess")
      .flatMap((rpc) => [rpc, ...rpc.readings].map((each) => ({ kind: kindOf(rpc, each), each })))
      .filter(({ kind, each }) => kinds.includes(kind) && isInferred(each) && !decisions.has(each));
    const test = tests.find((each) => name.test(each));
    if (open.length === 0 || test === undefined) continue;
    const values = new Values(await run({ ...confirmingJob, test }));
    for (const { kind, each } of open) {
      const reading = "role" in each ? each : undefined;
      const found = values.about(kind, reading);
      const isEnough = found === "single out" || (found === "fit" && reading?.basis !== "placed");
      if (isEnough || found === "contradict") decisions.set(each, isEnough);
    }
  }
  return withoutInferences(rpcs, decisions);
}

/** The runtime reports an AppendEntries that has only a snapshot as an InstallSnapshot. */
const kindOf = ({ kind }: Rpc, each: Rpc | Reading) =>
  "role" in each && each.role.startsWith("LastIncluded") ? installSnapshot : kind;
