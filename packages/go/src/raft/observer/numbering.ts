// Gives the entries of a server's slice the indices of the paper, which begin at 1.
import type { LogChange, LogDefect } from "../event.ts";
import type { StateImage } from "./image.ts";
import { type IndexJump, indexJumps } from "./indices.ts";
import type { Element, Write } from "./report-types.ts";

/** How a Raft numbers its log. The trial run shows this. */
export interface LogConventions {
  /** The number of elements before the first entry of a new log: 1 with a dummy entry, else 0. */
  readonly dummies: number;
  /** What to add to the index in an entry; undefined if entries have none. */
  readonly indexShift: number | undefined;
  /** What to add to the commit index. */
  readonly commitShift: number;
  readonly initialCommit: number;
  /** Undefined if no field says where a compacted log begins. */
  readonly initialSnapshot: number | undefined;
  /** Whether an entry's command has the same hash on all servers. */
  readonly hasHashes: boolean;
  /** A field that may say where the log ends within its slice. */
  readonly endField?: string | undefined;
  /** Like `dummies`, for a compacted log without indices; undefined until one has been seen. */
  readonly compactedDummies?: number | undefined;
}

/** The log does not follow the conventions. The message continues "because ...". */
export class UncertainLog extends Error {}

/** No correct Raft has such a log. The message is the reason if that violation is skipped. */
export class BrokenLog extends UncertainLog {
  readonly defect: LogDefect;

  constructor(defect: LogDefect) {
    super(
      defect.kind === "indices"
        ? "a log had repeated or missing indices"
        : "a leader committed an entry that no server has had",
    );
    this.defect = defect;
  }
}

function unknownStart({ initialSnapshot }: LogConventions): string {
  const why = "a log was cut, and it is uncertain at which index it then began";
  if (initialSnapshot !== undefined) return why;
  return `${why} (name that field with --go-names SnapshotIndex=FIELD)`;
}

/** The checks keep arrays by log index. */
const maxLogIndex = 10_000_000;

interface LogRange {
  /** The index of the slice's first element. */
  readonly first: number;
  readonly baseIndex: number;
  readonly lastIndex: number;
}

export class LogNumbering {
  readonly #conventions: LogConventions;
  compactedDummies: number | undefined;
  /** By server, as of its latest settled state. */
  readonly #ranges = new Map<number, LogRange>();
  #highestCommit = 0;
  /** By term, the highest index at which any server has had an entry of it. */
  readonly #lastIndices = new Map<number, number>();
  /** Whether some slice has become shorter by a write that may have been a compaction. */
  #mayHaveCompacted = false;
  /** Whether the snapshot's field has always explained where the logs of running servers begin. */
  #isSnapshotConfirmed: boolean | undefined;

  constructor(conventions: LogConventions) {
    this.#conventions = conventions;
    this.compactedDummies = conventions.compactedDummies;
  }

  commitIndexOf({ commit }: Write): number {
    const { initialCommit, commitShift } = this.#conventions;
    return commit <= initialCommit ? 0 : commit + commitShift;
  }

  /** `image` has the write. */
  sawWrite(write: Write, { update }: StateImage): void {
    const { dummies, indexShift } = this.#conventions;
    this.#highestCommit = Math.max(this.#highestCommit, this.commitIndexOf(write));
    this.#mayHaveCompacted ||= update.mayHaveCompacted || this.#coveredBy(write.snapshot) > 0;
    for (const [i, { term, index }] of write.entries.entries()) {
      const own = indexShift === undefined ? write.from + i + 1 - dummies : index + indexShift;
      if (own > (this.#lastIndices.get(term) ?? 0)) this.#lastIndices.set(term, own);
    }
  }

  /** Returns how an update has changed the log. Throws UncertainLog. */
  changeOf(image: StateImage, isFirst: boolean): LogChange {
    const { dummies, indexShift, hasHashes } = this.#conventions;
    const { server } = image.state;
    const before = isFirst ? undefined : this.#ranges.get(server);
    if (before !== undefined) this.#confirmSlice(image, before);
    if (indexShift !== undefined) this.#checkIndices(image, indexShift);
    const range = this.#rangeOf(image, before);
    const { first, baseIndex } = range;
    if (indexShift !== undefined) this.#checkStart(image, range, before, indexShift);
    // Only committed entries are compacted.
    if (baseIndex > Math.min(this.#highestCommit, maxLogIndex))
      throw new UncertainLog(unknownStart(this.#conventions));
    this.#ranges.set(server, range);
    const hasMoved = before?.first !== first || before.baseIndex !== baseIndex;
    const from = hasMoved ? baseIndex + 1 : Math.max(baseIndex + 1, first + image.update.from);
    const entries = image.elements.slice(from - first).map(({ term, index, hash }, i) => {
      const isMisplaced = indexShift !== undefined && index + indexShift !== from + i;
      if (isMisplaced && !keepsStart(image, before))
        throw new UncertainLog("an entry had no index, or a snapshot may explain a gap in a log");
      // The first element may stand for a snapshot, with its index and term but no command.
      const mayBeDummy = from + i === first && (first > 1 || dummies > 0);
      // A server may release a command once it has applied it.
      const hasCommand = hasHashes && hash !== 0 && !mayBeDummy;
      return { term, hash: hasCommand ? hash : undefined };
    });
    return { baseIndex, from, entries };
  }

  /** Throws BrokenLog if an update has left repeated or missing indices. */
  #checkIndices({ elements, update, state }: StateImage, indexShift: number): void {
    const { dummies, initialSnapshot } = this.#conventions;
    const isSnapshotUnseen = initialSnapshot === undefined && dummies === 0 && this.#hasSnapshots();
    const covered = this.#coveredBy(state.snapshot) - indexShift;
    // A server may keep old entries in front of a snapshot that it has received.
    const mayBeCovered = ({ previous, next }: IndexJump) =>
      (previous <= covered && next <= covered + 1) ||
      (isSnapshotUnseen && previous < next && next + indexShift <= this.#highestCommit + 1);
    const jump = indexJumps(elements, update.from).find((each) => !mayBeCovered(each));
    if (jump === undefined) return;
    const text = `a log in which index ${jump.next} follows index ${jump.previous}`;
    throw new BrokenLog({ kind: "indices", text });
  }

  /** Throws BrokenLog if no snapshot can have the entries that precede a log. */
  #checkStart(image: StateImage, range: LogRange, before: LogRange | undefined, shift: number) {
    const covered = this.#coveredBy(image.state.snapshot);
    const hasHole = range.baseIndex > covered;
    if (before !== undefined && (hasHole || covered > 0))
      this.#isSnapshotConfirmed = !hasHole && this.#isSnapshotConfirmed !== false;
    const realFirst = image.elements[range.baseIndex + 1 - range.first];
    if (!hasHole || realFirst?.index !== range.baseIndex + 1 - shift) return;
    const log = `a log that begins at index ${realFirst.index}`;
    // A server need not load the field, so its initial value shows nothing.
    if (before === undefined && covered > 0 && this.#isSnapshotConfirmed) {
      const text = `${log}, after a snapshot that ends at ${covered - shift}`;
      throw new BrokenLog({ kind: "indices", text });
    }
    if (range.baseIndex > Math.max(this.#highestCommit, before?.lastIndex ?? 0)) {
      const text = `${log}, although the entry before that is not committed`;
      throw new BrokenLog({ kind: "indices", text });
    }
  }

  /** Throws UncertainLog if an update shows that the slice is not simply the log. */
  #confirmSlice({ elements, update }: StateImage, before: LogRange): void {
    const { endField, dummies } = this.#conventions;
    const { beforeCut, commitChange, lastOverwritten = Infinity } = update;
    if (beforeCut === undefined) {
      const keepsTail = before.first + lastOverwritten < before.lastIndex;
      if (keepsTail && endField !== undefined)
        throw new UncertainLog(`a log's slice may keep stale entries beyond ${endField}`);
      return;
    }
    const removed = beforeCut.elements.length - elements.length;
    const losesFront = update.from === 0 && endsWith(beforeCut.elements, elements.slice(dummies));
    if (losesFront && removed > 0 && commitChange === -removed)
      throw new UncertainLog("the commit index counts from the latest snapshot");
  }

  /** Returns the last index as the server numbers it; undefined if that is uncertain. */
  ownLastIndexOf(image: StateImage, isFirst: boolean): number | undefined {
    const before = isFirst ? undefined : this.#ranges.get(image.state.server);
    // The server is within a compaction or a truncation.
    if (!isFirst && image.update.beforeCut !== undefined) return undefined;
    try {
      return this.#rangeOf(image, before).lastIndex - this.#conventions.commitShift;
    } catch (error) {
      if (error instanceof UncertainLog) return undefined;
      throw error;
    }
  }

  /** Returns undefined if the log lacks the entry, or if that is uncertain. */
  termAt({ latest, elements, update }: StateImage, index: number): number | undefined {
    const range = latest && this.#ranges.get(latest.server);
    if (range === undefined || update.beforeCut !== undefined) return undefined;
    return elements[index - range.first]?.term;
  }

  #rangeOf(image: StateImage, before: LogRange | undefined): LogRange {
    const { elements } = image;
    const covered = this.#coveredBy(image.state.snapshot);
    const first =
      this.#conventions.indexShift === undefined
        ? this.#firstByPosition(image, covered, before)
        : this.#firstByIndex(image, covered, before);
    const beginsWithDummy = this.#beginsWithBlank(elements);
    const baseIndex = Math.max(covered, beginsWithDummy ? first : first - 1);
    return { first, baseIndex, lastIndex: Math.max(baseIndex, first + elements.length - 1) };
  }

  /** Reports whether the first element is a dummy without a term. Real entries may have term 0. */
  #beginsWithBlank([first]: readonly Element[]): boolean {
    return this.#conventions.dummies > 0 && first !== undefined && first.term <= 0;
  }

  /**
   * Throws UncertainLog if a leader has committed more than its log seems to have. It may have sent
   * entries that it has yet to append, but then another server has had them.
   */
  confirmCommit({ state, update }: StateImage): void {
    const { indexShift, commitShift, initialCommit } = this.#conventions;
    const index = this.commitIndexOf(state);
    if (index <= this.#ranges.get(state.server)!.lastIndex) return;
    const areIndicesCertain =
      commitShift + initialCommit === 0 && (indexShift !== undefined || !this.#mayHaveCompacted);
    const isInvented = index > (this.#lastIndices.get(state.term) ?? 0);
    if (areIndicesCertain && isInvented && update.commit?.role === "leader")
      throw new BrokenLog({ kind: "commit", index });
    throw new UncertainLog("a leader raised its commit index beyond the end of its log");
  }

  /** Returns the number of entries that a value of the snapshot's field stands for. */
  #coveredBy(snapshot: number): number {
    const { initialSnapshot = snapshot, indexShift } = this.#conventions;
    if (snapshot <= initialSnapshot) return 0;
    // A field that begins at 1 has the first index of the log, not the last one of the snapshot.
    if (indexShift === undefined || initialSnapshot > 0) return snapshot - initialSnapshot;
    return snapshot + indexShift;
  }

  #firstByIndex(image: StateImage, covered: number, before?: LogRange): number {
    if (keepsStart(image, before)) return before!.first;
    const { elements, latest } = image;
    const { indexShift, initialSnapshot } = this.#conventions;
    const last = elements.at(-1);
    const isOnlyDummy = elements.length === 1 && this.#beginsWithBlank(elements);
    if (last !== undefined && !isOnlyDummy) return last.index + indexShift! - elements.length + 1;
    let baseIndex = Math.max(covered, before?.baseIndex ?? 0);
    // A log may be compacted before its snapshot's field is set.
    if (before !== undefined && before.lastIndex <= this.commitIndexOf(latest!))
      baseIndex = Math.max(baseIndex, before.lastIndex);
    else if (initialSnapshot === undefined && this.#hasSnapshots())
      throw new UncertainLog(unknownStart(this.#conventions));
    return baseIndex + 1 - elements.length;
  }

  #hasSnapshots(): boolean {
    return [...this.#ranges.values()].some(({ baseIndex }) => baseIndex > 0);
  }

  #firstByPosition(image: StateImage, covered: number, before?: LogRange): number {
    const { dummies } = this.#conventions;
    if (before !== undefined && this.#mayBeUnseenCompaction(image, before))
      throw new UncertainLog(unknownStart(this.#conventions));
    if (covered === 0) return 1 - dummies;
    // A crash can hide the first compaction of a run.
    if (this.compactedDummies === undefined && before === undefined)
      throw new UncertainLog("a node crashed during the first compaction of a run");
    this.compactedDummies ??= this.#dummiesAfterCompaction(image, covered);
    return covered + 1 - this.compactedDummies;
  }

  /** The first snapshot of a run is a server's own, so it leaves the end of the log as it is. */
  #dummiesAfterCompaction({ elements, update }: StateImage, covered: number): number {
    const former = update.beforeCut?.elements ?? [];
    const lastIndex = former.length - this.#conventions.dummies;
    const dummies = elements.length - (lastIndex - covered);
    // -1 means a log from 0 whose snapshot's field begins at 0 too.
    if (Math.abs(dummies) > 1 || !endsWith(former, elements.slice(Math.max(0, dummies))))
      throw new UncertainLog(unknownStart(this.#conventions));
    return dummies;
  }

  /** Reports whether committed entries may have left the front of the slice without notice. */
  #mayBeUnseenCompaction({ elements, update, latest }: StateImage, before: LogRange): boolean {
    const { dummies, initialSnapshot } = this.#conventions;
    if (!update.mayHaveCompacted) return false;
    if (update.beforeCut?.snapshot !== latest!.snapshot) return false;
    const former = update.beforeCut.elements;
    const removed = former.length - elements.length;
    if (removed <= 0 || before.baseIndex + removed > this.commitIndexOf(latest!)) return false;
    const kept = elements.slice(dummies);
    const looksLikeTruncation = endsWith(former.slice(0, elements.length), kept);
    if (looksLikeTruncation && initialSnapshot !== undefined) return false;
    return endsWith(former, kept);
  }
}

/** Reports whether an update has kept some entries in place, so that positions give the indices. */
function keepsStart({ update }: StateImage, before: LogRange | undefined): boolean {
  // The first element may be a dummy.
  if (before === undefined || update.from <= 1) return false;
  const lastKept = before.first + update.from - 1;
  return lastKept >= before.baseIndex;
}

function endsWith(whole: readonly Element[], end: readonly Element[]): boolean {
  return end.every(({ term, hash }, i) => {
    const other = whole[whole.length - end.length + i];
    return other?.term === term && other.hash === hash;
  });
}
