import { handles, invariants, sets } from "@raft-stress/results";
import { serverNames } from "@raft-stress/timeline";
import { Check } from "./check.ts";
import { diskHolds } from "./facts/disk.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/**
 * A committed entry must be persisted on a majority of the servers.
 *
 * Counts the servers that have persisted an entry when it is committed, and again when a server
 * loses it. A server is assumed to have persisted the log that inspect() showed after its latest
 * save. Before a violation is reported the disks are read, since a server may save entries before
 * inspect() shows them.
 */
export class DurableQuorum extends Check {
  readonly invariant = invariants.durableQuorum;
  /** Whether a minority had a committed entry even in memory, which no Raft may allow. */
  lacksReplicas = false;

  /** Without a view of the disks, the holders include the servers that only may have the entry. */
  private get storedText(): string {
    return this.facts.hasOnlyStates ? "at most" : "persisted";
  }

  /** Called for the first server that commits the entry. */
  committed({ server, role, currentTerm }: ServerRecord, index: number, term: number): void {
    const onDisk = this.holdersIfMinority(index, term);
    if (onDisk === undefined) return;
    const { records } = this.facts;
    const inMemory = records.filter((record) => record.holds(index, term));
    this.lacksReplicas =
      2 * inMemory.length <= records.length &&
      records.every(({ saves, boots }) => saves === 0 && boots <= 1);
    const holders = this.lacksReplicas ? inMemory.map((record) => record.server) : onDisk;
    const stored = this.lacksReplicas ? "in memory" : this.storedText;
    const roleText = role === "leader" ? "leader" : `a ${role}`;
    this.violated(
      server,
      `S${server}, ${roleText} of term ${currentTerm}, committed entry ${index} of term ${term}, ` +
        `which is ${stored} on ${holders.length} of ${records.length} servers` +
        (holders.includes(server) || holders.length === 0 ? "" : `, and not on S${server} itself`),
      [
        this.now(
          server,
          `S${server} raised commitIndex to ${index}; the entry is ${stored} on ` +
            serverNames(holders),
          sets("commitIndex"),
        ),
      ],
      { rule: "tooFewCopies", index },
    );
  }

  /** A leader has committed an index at which no server has had an entry of its term. */
  invented(server: number, index: number): void {
    const action = `S${server} raised commitIndex to ${index}, beyond the end of its log`;
    const sentence = `${action}, and no server has had an entry of its term there`;
    const events = [this.now(server, action, sets("commitIndex"))];
    this.violated(server, sentence, events, { rule: "tooFewCopies", index });
  }

  /** Called when `server` no longer has a committed entry in its persisted log. */
  dropped(server: number, index: number): void {
    const { committed, records } = this.facts;
    const term = committed.termAt(index)!;
    const holders = this.holdersIfMinority(index, term);
    if (holders === undefined) return;
    const action = this.facts.hasOnlyStates ? "has" : "saved, or restarted with,";
    this.violated(
      server,
      `S${server} lost the committed entry ${index} of term ${term}, which is now ` +
        `${this.storedText} on ${holders.length} of ${records.length} servers`,
      [
        committed.evidenceOf(index),
        this.now(
          server,
          `S${server} ${action} a log without it; the entry is ${this.storedText} on ` +
            serverNames(holders),
          handles("log"),
        ),
      ],
      { rule: "lostCopy", index },
    );
  }

  /** Returns the servers that have persisted the entry; undefined if they are a majority. */
  private holdersIfMinority(index: number, term: number): readonly number[] | undefined {
    if (this.facts.initialVoters !== undefined) return undefined;
    this.checked++;
    const { records } = this.facts;
    let known = 0;
    for (const record of records) if (record.holdsOnDisk(index, term)) known++;
    if (2 * known > records.length) return undefined;
    const holders = records.filter((record) => {
      if (record.holdsOnDisk(index, term)) return true;
      const disk = this.facts.diskOf(record.server);
      // Files may be unreadable in the middle of a write.
      return disk === undefined ? this.facts.usesFiles : diskHolds(disk, index, term);
    });
    if (2 * holders.length > records.length) return undefined;
    // The report names the holders, so a save that was assumed to contain the entry is read too.
    return holders.flatMap(({ server }) => {
      const disk = this.facts.diskOf(server);
      return disk?.isComplete && !diskHolds(disk, index, term) ? [] : server;
    });
  }
}
