import { handles, invariants } from "@raft-stress/results";
import { Check } from "./check.ts";
import { sameCommand, showCommand } from "./facts/commands.ts";
import {
  type EntryRecord,
  type EntrySign,
  observationAction,
  observationText,
} from "./facts/entry-record.ts";
import type { RunFacts } from "./facts/run-facts.ts";
import { evidence } from "./violation.ts";

/**
 * If two logs contain an entry with the same index and term, they are identical up to that entry.
 *
 * Compares each entry with the first one seen with the same index and term: both must have the same
 * command and the same preceding term. By induction, all entries before them are equal, too.
 */
export class LogMatching extends Check {
  readonly invariant = invariants.logMatching;
  private readonly onNewEntry: (entry: EntryRecord) => void;
  private readonly byIndex: (EntryRecord | undefined)[] = [];
  /**
   * The highest entry term seen at each index. Most new entries have a higher term, so they are
   * recognized as new without searching the entries at that index, which can number in the
   * hundreds.
   */
  private readonly highestTerms: number[] = [];

  /** `onNewEntry` is called with each new entry, except those that `mayHold` adds. */
  constructor(facts: RunFacts, onNewEntry: (entry: EntryRecord) => void) {
    super(facts);
    this.onNewEntry = onNewEntry;
  }

  /** The highest index of any entry seen. */
  get highestIndex(): number {
    return Math.max(0, this.byIndex.length - 1);
  }

  *all(): Generator<EntryRecord> {
    for (let entry of this.byIndex) for (; entry !== undefined; entry = entry.next) yield entry;
  }

  /** Returns the entry with this index and term; undefined if no server is known to have had it. */
  find(index: number, term: number): EntryRecord | undefined {
    const first = this.byIndex[index];
    return first === undefined || first.term === term
      ? first
      : this.findAndPromote(first, index, term);
  }

  /** Moves the entry to the front of its list, since the latest entries are found most often. */
  private findAndPromote(first: EntryRecord, index: number, term: number): EntryRecord | undefined {
    if (term > this.highestTerms[index]!) return undefined;
    let before = first;
    let entry = first.next;
    while (entry !== undefined && entry.term !== term) {
      before = entry;
      entry = entry.next;
    }
    if (entry === undefined) return undefined;
    before.next = entry.next;
    entry.next = first;
    this.byIndex[index] = entry;
    return entry;
  }

  /**
   * Checks an entry, and returns its record. `prevTerm`: term of the preceding entry, -1 if
   * unknown. If the command is known, call `commandSeen` next.
   */
  entrySeen(
    server: number,
    index: number,
    term: number,
    prevTerm: number,
    sign: EntrySign,
    isPrevLogTerm = false,
  ): EntryRecord {
    this.checked++;
    const known = this.find(index, term);
    if (known === undefined) {
      const entry = this.add(server, index, term, prevTerm, sign);
      entry.isPrevLogTerm = isPrevLogTerm;
      this.onNewEntry(entry);
      return entry;
    }
    if (prevTerm < 0 || known.prevTerm === prevTerm) return known;
    if (known.prevTerm < 0) {
      known.prevTerm = prevTerm;
      known.isPrevLogTerm = isPrevLogTerm;
      const { event, atUs } = this.facts.now;
      known.prevObservation = { server, sign, event, atUs };
    } else this.mismatch(known, server, prevTerm, sign, isPrevLogTerm);
    return known;
  }

  /**
   * Returns the term at `index` in a log that has an entry of `lastTerm` at `lastIndex`; undefined
   * if a term between them is unknown.
   */
  termBelow(lastIndex: number, lastTerm: number, index: number): number | undefined {
    let term: number | undefined = lastTerm;
    for (let current = lastIndex; current > index; current--) {
      const prevTerm: number = this.find(current, term)?.prevTerm ?? -1;
      if (prevTerm < 0) return undefined;
      term = prevTerm;
    }
    return term;
  }

  /**
   * Records an entry that a server had at its first start, or when it crashed during an event in
   * which it may have sent the entry. Seeing it later on another server does not violate Entry
   * Origin.
   */
  mayHold(server: number, index: number, term: number): void {
    if (this.find(index, term) === undefined) this.add(server, index, term, -1, "in log");
  }

  /** Checks the command of an entry. */
  commandSeen(entry: EntryRecord, server: number, command: unknown, sign: EntrySign): void {
    if (!entry.hasCommand) {
      entry.hasCommand = true;
      entry.command = command;
      const { events, nowUs } = this.facts.simulation;
      if (entry.event !== events || entry.server !== server || entry.sign !== sign)
        entry.commandObservation = { server, sign, event: events, atUs: nowUs };
      return;
    }
    if (entry.command === command || sameCommand(entry.command, command)) return;
    const former = entry.commandObservation ?? entry;
    const [known, other] = [showCommand(entry.command), showCommand(command)];
    this.violated(
      server,
      `entry ${entry.index} of term ${entry.term} has two commands, ${known} and ${other}`,
      [
        evidence(
          former,
          former.server,
          observationText(former.server, former.sign, known),
          observationAction(former.sign),
        ),
        this.now(server, observationText(server, sign, other), observationAction(sign)),
      ],
      { rule: "otherCommand", compares: "service with log", index: entry.index },
    );
  }

  /** The indices that a log's entries carry are not their positions. `log` describes that log. */
  misnumbered(server: number, log: string, isLoaded: boolean): void {
    const sentence = `S${server} ${isLoaded ? "restarted with" : "has"} ${log}`;
    const events = [this.now(server, sentence, handles("log"))];
    this.violated(server, sentence, events, { rule: "wrongIndices" });
  }

  private add(
    server: number,
    index: number,
    term: number,
    prevTerm: number,
    sign: EntrySign,
  ): EntryRecord {
    const { events, nowUs } = this.facts.simulation;
    const entry: EntryRecord = {
      index,
      term,
      prevTerm,
      isPrevLogTerm: false,
      prevObservation: undefined,
      hasCommand: false,
      command: undefined,
      commandObservation: undefined,
      server,
      sign,
      event: events,
      atUs: nowUs,
      sentTerm: -1,
      arrivals: -1,
      next: this.byIndex[index],
    };
    this.byIndex[index] = entry;
    this.highestTerms[index] = Math.max(term, this.highestTerms[index] ?? 0);
    return entry;
  }

  private mismatch(
    known: EntryRecord,
    server: number,
    prevTerm: number,
    sign: EntrySign,
    isPrevLogTerm: boolean,
  ): void {
    const entry = `entry ${known.index} of term ${known.term}`;
    const former = known.prevObservation ?? known;
    const textOf = (term: number, isField: boolean) => {
      if (isField) return `prevLogTerm ${term}`;
      return term === 0 && known.index === 1 ? "no entry" : `an entry of term ${term}`;
    };
    // A request may differ from the log of its sender.
    const placeOf = (at: number, how: EntrySign) =>
      how === "sent" ? `in a request of S${at}` : `on S${at}`;
    const theirs = textOf(known.prevTerm, known.isPrevLogTerm);
    const ours = textOf(prevTerm, isPrevLogTerm);
    const [first, second] = [placeOf(former.server, former.sign), placeOf(server, sign)];
    const later = sign === "sent" ? `${ours} in a later one` : `later ${ours}`;
    this.violated(
      server,
      `${entry} follows ${theirs} ${first}, but ${first === second ? later : `${ours} ${second}`}`,
      [
        evidence(
          former,
          former.server,
          `${observationText(former.server, former.sign, entry)}, after ${theirs}`,
          observationAction(former.sign),
        ),
        this.now(
          server,
          `${observationText(server, sign, entry)}, after ${ours}`,
          observationAction(sign),
        ),
      ],
      {
        rule: "otherPrefix",
        compares: former.sign === sign ? undefined : "messages with inspect()",
        index: known.index,
      },
    );
  }
}
