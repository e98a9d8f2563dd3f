// Finds the server whose Raft has stopped making progress, from the states of all servers.
import { explainLag } from "@raft-stress/checks/explain";
import { formatDuration, formatSeconds } from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import type { ClusterRecord } from "../record.ts";
import { isCutOff } from "../routine.ts";
import { unreceivedSnapshot } from "./snapshots.ts";
import {
  changeStep,
  type FinalRaftState,
  lastChange,
  type RaftStates,
  type ServerStall,
  type StateChange,
} from "./states.ts";

/** With more elections than this in one wait, the leaders themselves are the problem. */
const maxUsualElections = 2;

/** The period in which the driver has waited in vain, and the servers that could take part. */
export class RaftStalls {
  /** The connected server that leads the highest term at the end. */
  readonly leader: FinalRaftState | undefined;
  readonly #states: RaftStates;
  readonly #entries: readonly TraceEntry[];
  readonly #connected: readonly FinalRaftState[];
  readonly #startMs: number;
  readonly #endMs: number;

  constructor(states: RaftStates, record: ClusterRecord, entries: readonly TraceEntry[]) {
    this.#states = states;
    this.#entries = entries;
    this.#startMs = record.checkStartMs;
    this.#endMs = record.end!.atMs;
    this.#connected = states.final.filter(({ server }) => isTakingPart(server, states, record));
    const leaders = this.#connected.filter(({ role }) => role === "leader");
    this.leader = leaders.sort((a, b) => a.term - b.term).at(-1);
  }

  /** Returns undefined if the leader has committed all its entries, or still commits some. */
  ofCluster(): ServerStall | undefined {
    if (this.#connected.length === 0) return undefined;
    return this.#deposedLeaders() ?? (this.leader ? this.#noCommit(this.leader) : this.#noLeader());
  }

  /** Returns undefined if the server has what its leader has, or if that is unknown. */
  ofServer(server: number): ServerStall | undefined {
    const { leader } = this;
    const state = this.#connected.find((it) => it.server === server);
    if (leader === undefined || state === undefined || state === leader) return this.ofCluster();
    if (state.lastIndex === undefined || leader.lastIndex === undefined) return undefined;
    if (state.lastIndex < leader.lastIndex) return this.#lag(server, leader, "log");
    if (state.commitIndex < leader.commitIndex) return this.#lag(server, leader, "commitIndex");
    return this.#deposedLeaders();
  }

  /** Whether the states show that a server has committed as much as its leader. */
  hasCaughtUp(server: number): boolean {
    const state = this.#connected.find((it) => it.server === server);
    return state?.lastIndex !== undefined && state.commitIndex === this.leader?.commitIndex;
  }

  #changesInWait(): readonly StateChange[] {
    const servers = this.#connected.map(({ server }) => server);
    return this.#states.changes.filter(
      ({ server, atMs, isStart }) => servers.includes(server) && atMs >= this.#startMs && !isStart,
    );
  }

  #deposedLeaders(): ServerStall | undefined {
    const roleChanges = this.#changesInWait().filter(({ parts }) => parts.includes("role"));
    const elections = roleChanges.filter(({ role }) => role === "leader");
    if (elections.length <= maxUsualElections) return undefined;
    // The first leader may have been deposed by a server that had been cut off.
    const election = elections[1]!;
    const { server, event, term, atMs } = election;
    const end = roleChanges.find((it) => it.server === server && it.event > event);
    if (end === undefined) return undefined;
    const steps = [election, end].map(changeStep);
    const tenure = `S${server} led term ${term} for only ${formatDuration(end.atMs - atMs)}`;
    const sentence = `${tenure}, and ${elections.length} elections were won in ${this.#waitText()}`;
    const linesAround = { event, atMs: end.atMs };
    return { sentence, server, steps, lostAt: steps[1], linesAround };
  }

  #noLeader(): ServerStall | undefined {
    const changes = this.#changesInWait();
    const candidacies = changes.filter(({ role }) => role === "candidate");
    const latest = this.#connected
      .map(({ server }) => lastChange(this.#states, server, "role", "currentTerm"))
      .sort((a, b) => a.event - b.event)
      .at(-1)!;
    if (this.#isOld(latest)) {
      const lostAt = changeStep(latest);
      const idle = `S${latest.server} has been a ${latest.role} in term ${latest.term}`;
      const sentence = `${idle} for ${this.#timeSince(latest)}, although no connected server leads`;
      return { sentence, server: latest.server, steps: [lostAt], lostAt };
    }
    const [first] = candidacies;
    if (first === undefined) return undefined;
    const { server } = first;
    const own = changes.filter((it) => it.server === server);
    if (own.some(({ role }) => role === "leader")) return undefined;
    const lostAt = changeStep(first);
    const sentence = `S${server} was a candidate, but won no election in ${this.#waitText()}`;
    return { sentence, server, steps: [lostAt], lostAt };
  }

  #noCommit(leader: FinalRaftState): ServerStall | undefined {
    const { server, commitIndex, lastIndex = 0 } = leader;
    const commit = lastChange(this.#states, server, "commitIndex");
    if (commitIndex >= lastIndex || !this.#isOld(commit)) return undefined;
    const lagging = this.#connected.filter(
      (it) =>
        it.lastIndex !== undefined &&
        it.lastIndex < lastIndex &&
        this.#isOld(lastChange(this.#states, it.server, "log")),
    );
    const hasMajority = this.#connected.length - lagging.length > this.#states.final.length / 2;
    if (!hasMajority && lagging[0]) return this.#lag(lagging[0].server, leader, "log");
    const lostAt = changeStep(lastChange(this.#states, server, "commitIndex", "role"));
    const idle = `S${server}, the leader, has committed nothing for ${this.#timeSince(commit)}`;
    return { sentence: `${idle}, although its log has more`, server, steps: [lostAt], lostAt };
  }

  #lag(server: number, leader: FinalRaftState, part: "log" | "commitIndex"): ServerStall {
    const change = lastChange(this.#states, server, part);
    const name = part === "log" ? "log" : "commit index";
    const behind = `S${server} is behind S${leader.server}, the leader,`;
    // A follower that still advances in the last tenth of the wait may only have needed more time.
    if (change.atMs >= this.#endMs - (this.#endMs - this.#startMs) / 10) {
      const changing = `its ${name} was still changing at ${formatSeconds(change.atMs)}`;
      const advice = "if it only catches up slowly, raise RecoveryTime";
      return { sentence: `${behind} but ${changing}; ${advice}`, server, steps: [] };
    }
    const byMessages = this.#lostSnapshot(server, leader) ?? this.#lagInMessages(server, leader);
    if (byMessages !== undefined) return byMessages;
    const lostAt = changeStep(lastChange(this.#states, server, part, "role", "currentTerm"));
    const sentence = `${behind} and has not changed its ${name} for ${this.#timeSince(change)}`;
    return { sentence, server, steps: [lostAt], lostAt };
  }

  /** A leader of etcd-io/raft sends nothing more until it has heard the fate of its snapshot. */
  #lostSnapshot(follower: number, leader: FinalRaftState): ServerStall | undefined {
    const { sent, hasLaterEntries } = unreceivedSnapshot(this.#entries, follower) ?? {};
    if (sent?.server !== leader.server || hasLaterEntries) return undefined;
    const time = formatDuration(this.#endMs - sent.atMs);
    const silence = `has sent S${follower} no entries for ${time}`;
    const sentence = `S${leader.server}, the leader, ${silence}, since its snapshot`;
    return { sentence, server: follower, steps: [sent], lostAt: sent, hasCode: true };
  }

  #lagInMessages(follower: number, leader: FinalRaftState): ServerStall | undefined {
    if (!this.#states.hasMessages) return undefined;
    const lagging = { leader: leader.server, follower, startMs: this.#startMs };
    const found = explainLag(this.#entries, lagging);
    if (found === undefined) return undefined;
    const { explanation, lostAt } = found;
    const { sentence, steps } = explanation;
    return { sentence, server: lostAt?.server, steps, lostAt };
  }

  /** A change in the first half of the wait may still belong to the recovery from the faults. */
  #isOld({ atMs }: StateChange): boolean {
    return atMs < (this.#startMs + this.#endMs) / 2;
  }

  #timeSince({ atMs }: StateChange): string {
    return formatDuration(this.#endMs - atMs);
  }

  #waitText(): string {
    return `the last ${formatDuration(this.#endMs - this.#startMs)}`;
  }
}

function isTakingPart(server: number, states: RaftStates, record: ClusterRecord): boolean {
  const startMs = lastChange(states, server).atMs;
  const isStopped = record.faults
    .filter((span) => span.server === server)
    .some(({ fault, fromMs, toMs }) =>
      fault === "down" ? fromMs >= startMs : fault === "paused" && toMs === undefined,
    );
  return !isStopped && !isCutOff(record, server);
}
