import type { RaftView } from "@raft-stress/raft/api";
import { answers, sends } from "../action.ts";
import type { Evidence } from "../failure.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import { voteText } from "./facts/disk.ts";
import type { PaperCall } from "./facts/figure2.ts";
import { type ServerRecord, votedForOf } from "./facts/server-record.ts";
import { type Vote, voteAction } from "./one-vote.ts";
import { type About, evidence } from "./violation.ts";

/**
 * A restarted server must not have lost its term, its vote or an entry that it acknowledged.
 *
 * Compares what inspect() returns after a restart with the messages that the server sent before the
 * crash. Without inspect(), a server is found that never called save(), that accepts a request of a
 * lower term than that of a message from before the crash, or that requests votes with a log which
 * lacks an acknowledged entry.
 */
export class StableStorage extends Check {
  readonly invariant = invariants.stableStorage;

  /** The server restarted; it had sent messages, but never called save(). */
  neverSaved({ server, highestSentTerm, highestSentTermAt }: ServerRecord): void {
    this.checked++;
    this.lost(
      server,
      "without persisted state",
      `it had sent a message of term ${highestSentTerm}, but never ` +
        (this.facts.usesFiles ? "completed a write to a file" : "called env.persister.save()"),
      evidence(highestSentTermAt, server, `S${server} sent a message of term ${highestSentTerm}`),
    );
  }

  /**
   * The server restarted. `record`: as before the crash. `view`: the first result of inspect().
   * `vote`: the vote that it sent in the view's term, if any. `leader`: of the view's term, if any.
   */
  restarted(
    record: ServerRecord,
    view: RaftView,
    vote: Vote | undefined,
    leader: number | undefined,
  ): void {
    this.checked++;
    const { server } = record;
    const { currentTerm } = view;
    const votedFor = votedForOf(view);
    if (currentTerm < record.highestSentTerm) this.termLost(record, currentTerm);
    else if (
      vote !== undefined &&
      votedFor !== vote.candidate &&
      // Some implementations set votedFor to the term's leader. The election is over then.
      (votedFor === undefined || votedFor !== leader)
    ) {
      const voted = `voted for S${vote.candidate}`;
      this.lost(
        server,
        `in term ${currentTerm} with ${voteText(votedFor)}`,
        `it had ${voted} in that term`,
        evidence(
          vote,
          server,
          `S${server} ${voted} in term ${currentTerm}`,
          voteAction(server, vote.candidate),
        ),
        { term: currentTerm, votes: [vote.candidate] },
      );
    } else if (view.lastIndex < record.acknowledgedSnapshot) this.snapshotLost(record, view);
    // If the server crashed right after a save, inspect() may not have shown what it saved, such as
    // a later leader's entries that replaced acknowledged ones.
    else if (!record.crashedAfterSave) this.compareEntries(record, view);
  }

  /** The server restarted in `term`, although it had sent a message of a higher term. */
  termLost({ server, highestSentTerm, highestSentTermAt }: ServerRecord, term: number): void {
    const sent = `sent a message of term ${highestSentTerm}`;
    this.lost(
      server,
      `in term ${term}`,
      `it had ${sent}`,
      evidence(highestSentTermAt, server, `S${server} ${sent}`),
    );
  }

  /** The server restarted with a vote that the candidate had not requested from it in that term. */
  voteInvented(server: number, term: number, candidate: number): void {
    const what = `S${server} restarted in term ${term} with ${voteText(candidate)}`;
    const sentence = [
      `${what}, a vote that S${candidate} had not requested`,
      "a term and its vote must be saved atomically",
    ];
    this.violated(server, sentence, [this.now(server, what)]);
  }

  /** A server without inspect() requested votes. */
  requestedVotes(record: ServerRecord, { index, logTerm }: PaperCall): void {
    const { server, durable } = record;
    if (!durable.isMissing(record, index, logTerm)) return;
    const entry = `entry ${durable.index} of term ${durable.term}`;
    const request = `requested votes with lastLogIndex ${index}, lastLogTerm ${logTerm}`;
    this.violated(
      server,
      `S${server} ${request} after a restart, but before its crash it had acknowledged ${entry}`,
      [
        evidence(durable.at!, server, `S${server} acknowledged ${entry}`, answers),
        this.now(server, `S${server}, restarted, ${request}`, sends("RequestVote")),
      ],
    );
  }

  private snapshotLost(
    { server, acknowledgedSnapshot: index, acknowledgedSnapshotAt }: ServerRecord,
    { lastIndex }: RaftView,
  ): void {
    const snapshot = `the snapshot up to index ${index}`;
    this.lost(
      server,
      `without ${snapshot}`,
      `it had acknowledged InstallSnapshot, but its log ends at ${lastIndex}`,
      evidence(acknowledgedSnapshotAt, server, `S${server} acknowledged ${snapshot}`, answers),
    );
  }

  private compareEntries(record: ServerRecord, view: RaftView): void {
    const { server, terms, acknowledgedIndex } = record;
    const first = Math.max(view.firstIndex, record.baseIndex + 1, record.knownFrom);
    for (let index = acknowledgedIndex; index >= first; index--) {
      const found = index > view.lastIndex ? undefined : view.termAt(index);
      if (found === terms[index]) continue;
      const entry = `entry ${index} of term ${terms[index]}`;
      const has =
        found === undefined
          ? `its log ends at ${view.lastIndex}`
          : `its entry ${index} is of term ${found}`;
      this.lost(
        server,
        `without ${entry}`,
        `it had acknowledged that entry, but ${has}`,
        evidence(
          record.acknowledgedAt,
          server,
          `S${server} acknowledged its log up to entry ${acknowledgedIndex}`,
          answers,
        ),
      );
      return;
    }
  }

  /** `state`: how the server restarted. `fault`: what contradicts that. `sent`: the message. */
  private lost(server: number, state: string, fault: string, sent: Evidence, about?: About): void {
    const what = `S${server} restarted ${state}`;
    this.violated(server, `${what}: ${fault}`, [sent, this.now(server, what)], about);
  }
}
