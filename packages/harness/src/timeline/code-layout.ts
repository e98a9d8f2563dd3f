// Decides which inner calls and which rounds of loops are worth their lines in a view of the code.
import { type Call, type Loop, positionsIn, type Statement, stepOf, withLoops } from "./calls.ts";
import type { ChosenCall } from "./chosen-calls.ts";
import { gapText, isEffect } from "./code-notes.ts";
import type { Timeline, TimelineEntry } from "./timeline.ts";

type Item = { readonly depth: number } & (
  | { readonly statement: Statement; readonly open: readonly Call[]; readonly end: number }
  | { readonly remark: string; readonly isGap: boolean }
);

export interface Block {
  readonly chosen: ChosenCall;
  readonly items: Item[];
}

interface Page {
  readonly blocks: Block[];
  /** What could be opened next: a chosen call, an inner call, or a round. */
  readonly options: { readonly key: object; weight: number; readonly path: string }[];
  /** The number of lines. */
  size: number;
  isFolded: boolean;
}

/** Where in a block statements are laid out. */
interface Context {
  readonly block: Block;
  readonly depth: number;
  /** From this position on, the statements no longer run within the chosen call. */
  readonly end: number;
  readonly weight: number;
}

/**
 * The share of the weight of the code around it that an inner call or a round has. A bug is mostly
 * a decision, and a folded call already shows its result and its effects.
 */
const shares = {
  wanted: 1,
  decidesAndActs: 0.95,
  decides: 0.9,
  acts: 0.7,
  otherEvent: 0.7,
  chosenRound: 0.95,
  idleRound: 0.2,
  // The most important event is shown even if it has no effect, so an effect only breaks a tie.
  idleMainRound: 0.999,
  otherPath: 0.7,
  firstRound: 0.4,
  repeated: 0.2,
};

/** Below this weight, nothing is worth the reader's time even if there is room. */
const minWeight = 0.2;

/** A loop that takes longer is a ticker, an applier or a series of retries. */
const longLoopMs = 100;

const printer = /^(?:d?print|debug|trace|d?log(?:f|ger)?$|(?:to)?string$)/i;

/** A block has a heading, the fields that it read, and an empty line. */
const framingLines = 3;

export class Layout {
  readonly #timeline: Timeline;
  readonly #chosen: readonly ChosenCall[];
  readonly #isWanted: (entry: TimelineEntry) => boolean;
  readonly #paths = new Map<Statement, string>();
  readonly #gaps = new Map<string, string | undefined>();
  #open: ReadonlySet<object> | undefined;
  #page!: Page;
  #shownPaths = new Set<string>();
  /** The start of the latest statement of the block, unless something after it is left out. */
  #previous: number | undefined;

  constructor(
    timeline: Timeline,
    chosen: readonly ChosenCall[],
    isWanted: (entry: TimelineEntry) => boolean,
  ) {
    this.#timeline = timeline;
    this.#chosen = chosen;
    this.#isWanted = isWanted;
  }

  /** Returns what is shown if the options in `open` are taken. Without it, all of them are. */
  with(open: ReadonlySet<object> | undefined): Page {
    const page: Page = { blocks: [], options: [], size: 0, isFolded: false };
    [this.#open, this.#page, this.#shownPaths] = [open, page, new Set()];
    for (const chosen of this.#chosen) {
      const { call, weight } = chosen;
      if (!this.#offer(chosen, weight, call.statements)) continue;
      const block = { chosen, items: [] };
      page.blocks.push(block);
      page.size += framingLines;
      this.#previous = undefined;
      this.#addAll(call.statements, { block, depth: 0, end: Infinity, weight });
    }
    for (const option of page.options)
      if (option.path && this.#shownPaths.has(option.path)) option.weight *= shares.repeated;
    const isWorth = ({ key, weight }: Page["options"][number]) =>
      weight >= minWeight || this.#chosen.includes(key as ChosenCall);
    return { ...page, options: page.options.filter(isWorth) };
  }

  /** Reports whether an option is taken. */
  #offer(key: object, weight: number, statements: readonly Statement[]): boolean {
    const [path, isOpen] = [this.#pathOf(statements), this.#open?.has(key) ?? true];
    if (isOpen) this.#shownPaths.add(path);
    else this.#page.options.push({ key, weight, path });
    return isOpen;
  }

  /** Executions that ran the same lines with the same decisions have the same path. */
  #pathOf(statements: readonly Statement[]): string {
    const ofOne = (statement: Statement) => {
      if (!this.#paths.has(statement)) {
        const steps = statement.positions.map((each) => stepOf(this.#timeline.entries[each]!));
        const results = steps.flatMap((it) => (it?.step === "condition" ? +it.isTrue : []));
        this.#paths.set(statement, `${statement.call.function.file}:${statement.line} ${results}`);
      }
      return this.#paths.get(statement);
    };
    return [...new Set(statements.map(ofOne))].join();
  }

  #entriesIn(statements: readonly Statement[], end: number): readonly TimelineEntry[] {
    return positionsIn(statements, end).map((position) => this.#timeline.entries[position]!);
  }

  #addAll(statements: readonly Statement[], context: Context): void {
    const begun = statements.filter(({ start }) => start < context.end);
    for (const part of withLoops(this.#timeline, begun))
      if ("rounds" in part) this.#addLoop(part, context);
      else this.#addStatement(part, context);
  }

  #addRemark(remark: string, { block, depth }: Context, isGap = false): void {
    block.items.push({ depth, remark, isGap });
    this.#page.size++;
  }

  #addStatement(statement: Statement, context: Context): void {
    const { block, depth, end } = context;
    const gap = this.#previous === undefined ? undefined : this.#gapBefore(statement, block);
    if (gap !== undefined) this.#addRemark(gap, context, true);
    this.#previous = statement.start;
    const open: Call[] = [];
    block.items.push({ depth, statement, open, end });
    this.#page.size += statement.lastLine - statement.line + 1;
    // A callback may run once for each element of a list.
    const byPath = new Map(statement.calls.map((it) => [this.#pathOf(it.statements), it]));
    for (const call of this.#open ? byPath.values() : statement.calls) {
      if (call.start >= end || call.statements.length === 0) continue;
      const inner = Math.min(end, call.detachedAt);
      const weight = context.weight * this.#shareOf(call, inner, block.chosen);
      const isOpen = this.#offer(call, weight, call.statements);
      this.#page.isFolded ||= !isOpen;
      if (!isOpen) continue;
      open.push(call);
      const within = { block, depth: depth + 1, end: inner, weight };
      const { file, name } = call.function;
      if (file !== statement.call.function.file)
        this.#addRemark(`${name} in ${file}`.trim(), within);
      this.#addAll(call.statements, within);
    }
  }

  #gapBefore({ start }: Statement, { chosen }: Block): string | undefined {
    const [from, key] = [this.#previous!, `${this.#previous} ${start}`];
    if (!this.#gaps.has(key))
      this.#gaps.set(key, gapText(this.#timeline, from, start, chosen.call));
    return this.#gaps.get(key);
  }

  #shareOf(call: Call, end: number, { events }: ChosenCall): number {
    const entries = this.#entriesIn(call.statements, end);
    const isInEvent = entries.some(({ event }) => events.has(event));
    // A call that throws, or that is still running at the end, leads to the line of the failure.
    const isUnfinished =
      call.error !== undefined || (!call.results && call.detachedAt === Infinity);
    if (entries.some(this.#isWanted) || (isUnfinished && isInEvent)) return shares.wanted;
    if (printer.test(call.function.name)) return 0;
    const acts = entries.some(isEffect);
    const decides = entries.some((it) => stepOf(it)?.step === "condition");
    const share = decides ? shares[acts ? "decidesAndActs" : "decides"] : acts ? shares.acts : 0;
    return share * (isInEvent ? 1 : shares.otherEvent);
  }

  /** One round is always shown. Of a long loop, only those in the chosen events may be. */
  #addLoop({ rounds }: Loop, context: Context): void {
    const { events, weight } = context.block.chosen;
    const entries = rounds.map((round) => this.#entriesIn(round, context.end));
    const [all, { call }] = [entries.flat(), rounds[0]![0]!];
    const isRunning = !call.results && call.statements.at(-1) === rounds.at(-1)!.at(-1);
    const isLong = all.at(-1)!.atMs - all[0]!.atMs >= (isRunning ? Number.MIN_VALUE : longLoopMs);
    const relevanceWith = (idleShare: number) => {
      const relevanceOf = (entry: TimelineEntry) =>
        this.#isWanted(entry)
          ? shares.wanted
          : ((events.get(entry.event) ?? 0) / weight) * (isEffect(entry) ? 1 : idleShare);
      return entries.map((some) => some.reduce((a, b) => Math.max(a, relevanceOf(b)), 0));
    };
    const relevance = relevanceWith(shares.idleRound);
    const rank = relevanceWith(shares.idleMainRound);
    // An event of a long loop ends one round, and may begin the next.
    const main = rank[isLong ? "indexOf" : "lastIndexOf"](Math.max(...rank));
    const byPath = new Set(new Map(rounds.map((it) => [this.#pathOf(it), it])).values());
    this.#shownPaths.add(this.#pathOf(rounds[main]!));
    const isShown = (round: readonly Statement[], i: number) => {
      const offer = (share: number, path: readonly Statement[] = []) =>
        this.#offer(round[0]!, context.weight * share, path);
      if (i === main) return true;
      if (isLong) return relevance[i]! > 0 && offer(relevance[i]! * shares.chosenRound);
      return byPath.has(round) && i > 0
        ? offer(shares.otherPath, round)
        : offer(i > 0 ? 0 : byPath.has(round) ? shares.otherPath : shares.firstRound);
    };
    let skipped = 0;
    const addSkipped = (next?: TimelineEntry) => {
      // A long loop has had more rounds than are recorded.
      const count = `${skipped} ${skipped === 1 ? "round" : "rounds"}`;
      const then = isLong && next ? `; continues in #${next.event}` : "";
      if (skipped > 0 && context.block.items.length + +!isLong > 0)
        this.#addRemark(`${isLong ? "rounds" : count} left out${then}`, context);
      if (skipped > 0 && isLong) this.#previous = undefined;
      this.#page.isFolded ||= skipped > 0 && !isLong;
      skipped = 0;
    };
    for (const [i, round] of rounds.entries()) {
      if (isShown(round, i)) {
        addSkipped(entries[i]![0]);
        this.#addStatement(round[0]!, context);
        this.#addAll(round.slice(1), context);
      } else skipped++;
    }
    if (!isLong || !isRunning) addSkipped();
  }
}
