// Records the timeline of a TypeScript run. loading/instrument.ts has inserted the calls
// of the hooks into the user's code.
import { inspect, types } from "node:util";
import type { OpenAwait } from "@raft-stress/checks/explain";
import type { RunFailure } from "@raft-stress/results";
import {
  bareKey,
  type Change,
  type CodeStep,
  type Content,
  type EventWindow,
  entryAt,
  entryOfLine,
  formatValue,
  hasParts,
  matcher,
  needsTopic,
  type Origin,
  type Path,
  reportedName,
  type Scope,
  TESTER,
  type Timeline,
  TimelineBuilder,
  type TimelineEntry,
  type TraceEntry,
  type Value,
  windowAt,
  withReportedState,
} from "@raft-stress/timeline";
import { callSites } from "../sim/call-sites.ts";
import type { Host } from "../sim/sandbox.ts";
import type { Simulation } from "../sim/simulation.ts";
import { CallStack, type StepSink, type StepSite } from "./frames.ts";
import { LoggedLines } from "./logged-lines.ts";
import { Mirror } from "./mirror.ts";
import { type Accessors, absent, Closure, isCollection, ObjectReader } from "./object-reader.ts";
import { isRaftMessage, operationsOf } from "./operations.ts";

/** One target of an expression that writes. */
export interface WriteSite {
  /** As in the source. A last key that is computed is left out, and passed to `at`. */
  readonly target: string;
  /** The property or variable, unless it is computed. */
  readonly key?: string | undefined;
  /** `method` calls one such as `push`, and `function` passes the target to `Object.assign`. */
  readonly kind: "set" | "setIf" | "delete" | "method" | "function";
  /** The source of a call. */
  readonly call?: string;
}

export interface RecorderSetup {
  readonly scope: Scope;
  readonly sites: readonly WriteSite[];
  readonly stepSites: readonly StepSite[];
  /** Whether `placeOf` must see the stacks of conditions and returns too, which is slow. */
  readonly isForExplanation?: boolean;
  /** Whether the steps of the test may have lines in the user's sources. */
  readonly hasUserTests?: boolean;
  /** The names in the source of the classes and functions that the bundler has renamed. */
  readonly originalNames?: ReadonlyMap<string, string>;
  /** Returns the line in the user's sources, if a frame has one. */
  placeOf(frame: NodeJS.CallSite): string | undefined;
}

/** One execution of a site. Other servers may execute the site while it awaits its value. */
interface PendingWrite {
  readonly site: number;
  /** These are `absent` if they are unknown. */
  owner: unknown;
  key: unknown;
  happens: boolean;
}

/** An instance or a closure that a server has created when it started. */
type Root = readonly [name: string, object: object];

interface Incarnation {
  readonly host: Host;
  readonly instances: Root[];
  readonly closures: Root[];
  /** Undefined until the end of the event in which it has created its first object. */
  mirror?: Mirror;
}

/** A server may have an object of a class for each peer. More are its data, not its parts. */
const maxTwins = 9;

const kindsWithoutCaller: ReadonlySet<unknown> = new Set(["state", "arrival", "reply", "lost"]);

export class TimelineRecorder implements StepSink {
  readonly calls: CallStack;
  hasSteps = false;
  readonly #setup: RecorderSetup;
  readonly #reader = new ObjectReader();
  readonly #incarnations = new WeakMap<Host, Incarnation>();
  /** Those whose code has run in the current event. */
  readonly #active = new Set<Incarnation>();
  /** The names of the roots that `--state` shows: all but closures that never change. */
  readonly #shown = new Set<string>([reportedName]);
  /** By site, its latest execution. */
  readonly #pending: PendingWrite[] = [];
  /** By site, whether the query names it. */
  readonly #isAsked: boolean[] = [];
  /** The sites that have an entry with changes. */
  readonly #knownSites = new Set<number>();
  readonly #knownStacks = new Map<string, number | undefined>();
  /** The awaits of the user's own promises, if the recording is for an explanation. */
  readonly #awaits: { promise: unknown; host: Host; begun: OpenAwait }[] = [];
  #firstMirror: Mirror | undefined;
  #builder: TimelineBuilder;
  #logged = new LoggedLines();
  #simulation: Simulation | undefined;
  #now = { event: 0, atMs: 0 };
  #window: EventWindow | undefined;
  #needsWrites = false;
  #needsBranches = false;

  constructor(setup: RecorderSetup) {
    this.#setup = setup;
    this.calls = new CallStack(this, setup.stepSites);
    this.#builder = new TimelineBuilder(setup.scope);
  }

  beforePass(simulation: Simulation): void {
    this.#active.clear();
    this.#knownSites.clear();
    this.#knownStacks.clear();
    this.#simulation = simulation;
    this.#builder = new TimelineBuilder(this.#setup.scope);
    this.#logged = new LoggedLines();
    this.#moveTo(0, 0);
    simulation.trace.followsOperations = this.#setup.scope.operations === true;
    simulation.trace.listen((line) => this.#addLine(line));
  }

  beforeEvent(event: number, timeUs: number, owner: number): void {
    this.#endEvent();
    this.#moveTo(event, timeUs / 1000);
    const incarnation = this.#incarnations.get(this.#simulation!.hosts[owner]!);
    if (incarnation !== undefined) this.#active.add(incarnation);
  }

  #moveTo(event: number, atMs: number): void {
    const [{ scope }, previous] = [this.#setup, this.#window];
    this.#now = { event, atMs };
    this.calls.beginEvent();
    this.#window = windowAt(scope, event);
    this.#needsWrites = this.#window !== undefined || needsTopic(scope, "SETS");
    this.hasSteps = windowAt({ windows: scope.code ?? [] }, event) !== undefined;
    const isAsked = this.#window || needsTopic(scope, "COND") || needsTopic(scope, "LINE");
    // With steps, conditions get no entries of their own.
    this.#needsBranches = scope.code ? this.hasSteps : Boolean(isAsked);
    if (this.#window === undefined || this.#window === previous) return;
    for (const host of this.#simulation!.hosts) {
      const mirror = host?.incarnation.alive ? this.#incarnations.get(host)?.mirror : undefined;
      if (mirror === undefined) continue;
      this.#show(mirror.sweep(true));
      this.#builder.addState(this.#originOf(host!), mirror.state());
    }
  }

  #addLine(line: TraceEntry): void {
    if (this.#setup.scope.operations && isRaftMessage(line.content)) return;
    const kind = line.detail?.kind;
    // The entry of a start discards all fields, so it must precede the first reported state.
    if (kind === "state") this.#incarnationOf(this.#simulation!.hosts[line.server]);
    const isBuiltInStep =
      line.server === TESTER && !this.#setup.hasUserTests && this.calls.current === undefined;
    const entry = entryOfLine(line);
    const isLogged = line.server !== TESTER && !line.content && !kind && !this.#simulation!.error;
    if (isLogged && !(this.#builder.mayWant(entry) && this.#logged.admit(entry, line.text))) return;
    if (isBuiltInStep || kindsWithoutCaller.has(kind)) this.#builder.add(entry);
    else this.#add(entry, () => this.#stackAt(line.topic));
  }

  /** A stack costs more than all the rest of an entry, so it is found last. */
  #add(entry: TimelineEntry, findStack: () => number | undefined, isKept = false): void {
    if (!isKept && !this.#builder.mayWant(entry)) return;
    Object.assign(entry, { stack: findStack() });
    if (isKept) this.#builder.addIncomplete(entry);
    else this.#builder.add(entry);
  }

  /** Asks V8 only once for each path of calls to a hook, which is a write's site or a topic. */
  #stackAt(hook: number | string): number | undefined {
    const frame = this.calls.current;
    // A statement that calls one function by two names on two lines has one path for both. Where
    // single lines are shown, there are few entries, so each gets its own stack.
    const path = this.hasSteps || this.#setup.isForExplanation ? undefined : frame?.path();
    if (frame === undefined || path === undefined) return this.#builder.stackOf(this.#places());
    const key = path + hook;
    if (this.#knownStacks.has(key)) return this.#knownStacks.get(key);
    const places = this.#places();
    const stack = this.#builder.stackOf(places);
    // A path says nothing about code without frames, such as a test or the initialiser of a field.
    if (places.every((place) => frame.hasPlace(place))) this.#knownStacks.set(key, stack);
    return stack;
  }

  #places(): readonly string[] {
    return callSites()
      .map(this.#setup.placeOf)
      .filter((place) => place !== undefined);
  }

  declare({ prototype }: { prototype: object }, accessors: Accessors): void {
    this.#reader.declare(prototype, accessors);
  }

  created(object: object, { name }: { name: string }): void {
    if (!this.#reader.isDeclared(object)) this.#reader.declare(Object.getPrototypeOf(object));
    this.#starting()?.instances.push([name || "object", object]);
  }

  closure(name: string, variables: () => Accessors): Closure {
    const closure = new Closure(variables);
    // The harness calls these methods, and drops their results after the event.
    if (name !== "inspect" && name !== "state") this.#starting()?.closures.push([name, closure]);
    return closure;
  }

  /** Treats what a WeakMap holds for the user's instances as a field of theirs. */
  privateField(site: number, map: WeakMap<object, unknown>): WeakMap<object, unknown> {
    const name = this.#setup.sites[site]!.key!;
    const accessors = { [name]: (owner: object) => (map.has(owner) ? map.get(owner) : absent) };
    const set = (owner: object, value: unknown) => {
      WeakMap.prototype.set.call(map, owner, value);
      if (types.isProxy(owner) || !this.#reader.isDeclared(owner)) return map;
      this.#reader.declare(Object.getPrototypeOf(owner), accessors);
      return this.wrote([this.begin(site, owner)], map);
    };
    return Object.defineProperty(map, "set", { value: set });
  }

  begin(site: number, owner: unknown = absent): PendingWrite {
    const { key = absent, kind } = this.#setup.sites[site]!;
    this.#pending[site] = { site, owner, key, happens: kind !== "setIf" };
    return this.#pending[site];
  }

  on<T>(site: number, owner: T): T {
    this.#pending[site]!.owner = owner;
    return owner;
  }

  at<T>(site: number, key: T): T {
    this.#pending[site]!.key = key;
    return key;
  }

  assigns(site: number): void {
    this.#pending[site]!.happens = true;
  }

  wrote<T>(writes: readonly PendingWrite[], result: T): T {
    const [incarnation, known] = [this.#current(), this.#builder.entries.length];
    if (incarnation === undefined) return result;
    for (const write of writes) {
      if (!write.happens) continue;
      const roots = incarnation.mirror?.rootsOf(write.owner) ?? [];
      for (const root of roots) this.#shown.add(root);
      if (this.#needsWrites) this.#addWrite(incarnation, write, roots.length > 0);
    }
    this.calls.isWriteRecorded = this.#builder.entries.length > known;
    return result;
  }

  get isInspecting(): boolean {
    return this.#simulation?.isInspecting ?? false;
  }

  get isOn(): boolean {
    return this.#needsBranches && !this.isInspecting && this.#current() !== undefined;
  }

  addStep(step: CodeStep): void {
    this.#builder.add(entryAt(this.#originOf(this.#current()!.host), "CODE", step));
  }

  addBranch(topic: string, content: Content, places: () => readonly string[]): void {
    const entry = entryAt(this.#originOf(this.#current()!.host), topic, content);
    const { isForExplanation } = this.#setup;
    this.#add(entry, () => this.#builder.stackOf(isForExplanation ? this.#places() : places()));
  }

  addAwait(promise: unknown, calls: () => Pick<OpenAwait, "places" | "functions">): void {
    const host = this.#setup.isForExplanation ? this.#current()?.host : undefined;
    if (host === undefined) return;
    const { event, atMs, server } = this.#originOf(host);
    this.#awaits.push({ promise, host, begun: { event, atMs, server, ...calls() } });
  }

  /** Only `inspect` reads the state of a promise without adding a callback, which would run. */
  openAwaits(): readonly OpenAwait[] {
    const isPending = (promise: unknown) =>
      /^Promise \{\s+<pending>/.test(inspect(promise, { depth: 0, customInspect: false }));
    return this.#awaits
      .filter(({ host, promise }) => host.incarnation.alive && isPending(promise))
      .map(({ begun }) => begun);
  }

  pathOf(owner: unknown, key: unknown): Path | undefined {
    return this.#current()!.mirror?.leafPathOf(owner, key);
  }

  read(source: unknown): Value {
    return this.#reader.summaryOf(source);
  }

  #addWrite({ host, mirror }: Incarnation, write: PendingWrite, isState: boolean): void {
    const { site, owner, key } = write;
    const { target: written, key: name, kind, call } = this.#setup.sites[site]!;
    // The writes within a method of the user, such as a `set` of their own, have their own hooks.
    if (kind === "method" && !isCollection(owner) && !this.#reader.leafOf(owner)) return;
    let changes: readonly Change[] = [];
    if (isState) changes = mirror!.afterWrite(owner as object, key);
    else if (owner === absent) changes = mirror?.sweep(false) ?? [];
    if (!isState && changes.length === 0 && (Object(owner) !== owner || !this.#isAskedFor(site)))
      return;
    const peek = (source: unknown) => (mirror ?? new Mirror(this.#reader)).peek(source);
    const isIndexed = !call && name === undefined && key !== absent;
    const target = isIndexed ? `${written}[${formatValue(peek(key))}]` : written;
    const source = call || owner === absent ? absent : this.#reader.read(owner as object, key);
    // A new object is not read again, because the changes already have its contents.
    const read = changes.length > 0 ? (it: unknown) => this.#reader.leafOf(it) : peek;
    const value = source === absent ? undefined : read(source);
    const isTold = !call && (changes.length === 0 || value !== undefined);
    const operation = !isTold ? undefined : kind === "delete" ? kind : "set";
    const content = { kind: "write", target, operation, value, call } as const;
    // The first changes of each site tell which names a question may use.
    const isFirst = changes.length > 0 && !this.#knownSites.has(site);
    if (isFirst) this.#knownSites.add(site);
    const entry = entryAt(this.#originOf(host), "SETS", content, changes[0] && changes);
    this.#add(entry, () => this.#stackAt(site), isFirst);
  }

  /** Writes to temporary objects, as in an encoder, would crowd out all else unless asked for. */
  #isAskedFor(site: number): boolean {
    if (this.#isAsked[site] === undefined) {
      const { field, grep } = this.#setup.scope.query ?? {};
      const { target, call } = this.#setup.sites[site]!;
      const stacks = [this.#places()];
      const origin = { ...this.#now, server: 0, stack: 0 };
      const entry = entryAt(origin, "SETS", { kind: "write", target, call });
      const query = field === undefined ? { grep } : { field };
      const matches = matcher({ entries: [], stacks, hasGroups: false }, query);
      this.#isAsked[site] = (field ?? grep) !== undefined && matches(entry);
    }
    return this.#isAsked[site];
  }

  #current(): Incarnation | undefined {
    // To check a disk, the invariants start a second Raft on it.
    if (this.#simulation === undefined || this.#simulation.isReadingDisk) return undefined;
    return this.#incarnationOf(this.#simulation.hosts[this.#simulation.currentServer]);
  }

  #incarnationOf(host: Host | undefined): Incarnation | undefined {
    if (!host?.incarnation.alive) return undefined;
    let incarnation = this.#incarnations.get(host);
    if (incarnation === undefined) {
      incarnation = { host, instances: [], closures: [] };
      this.#incarnations.set(host, incarnation);
      this.#builder.add(entryAt(this.#originOf(host), "BOOT", "starts", [{ path: [], value: {} }]));
    }
    this.#active.add(incarnation);
    return incarnation;
  }

  #starting(): Incarnation | undefined {
    const incarnation = this.#current();
    return incarnation?.mirror ? undefined : incarnation;
  }

  #endEvent(): void {
    for (const incarnation of this.#active) {
      const { host, mirror } = incarnation;
      if (!host.incarnation.alive) continue;
      if (mirror === undefined) this.#chooseRoots(incarnation);
      const changes = this.#needsWrites ? (mirror?.sweep(false) ?? []) : [];
      if (changes.length === 0) continue;
      this.#show(changes);
      const content = { kind: "change", cause: "unknown" } as const;
      this.#builder.add(entryAt(this.#originOf(host), "SETS", content, changes));
    }
    this.#active.clear();
  }

  #show(changes: readonly Change[]): void {
    for (const { path } of changes) this.#shown.add(path[0]!);
  }

  #chooseRoots(incarnation: Incarnation): void {
    const { host, instances, closures } = incarnation;
    if (instances.length + closures.length === 0) return;
    const mirror = new Mirror(this.#reader);
    const twins = new Map<string, number>();
    const counts = new Map([[reportedName, 1]]);
    // The largest instance is usually the Raft. It comes first, so that its parts are its fields.
    const sizeOf = ([, object]: Root) => this.#reader.keysOf(object).length;
    instances.sort((a, b) => sizeOf(b) - sizeOf(a));
    for (const [bundled, object] of [...instances.splice(0), ...closures.splice(0)]) {
      const earlierTwins = twins.get(bundled) ?? 0;
      if (earlierTwins === maxTwins || mirror.rootsOf(object).length > 0) continue;
      twins.set(bundled, earlierTwins + 1);
      const name = this.#setup.originalNames?.get(bundled) ?? bundled;
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      const unique = count === 1 ? name : `${name}#${count}`;
      mirror.addRoot(unique, object);
      if (!(object instanceof Closure)) this.#shown.add(unique);
    }
    incarnation.mirror = mirror;
    this.#firstMirror ??= mirror;
    const values = Object.entries(mirror.state());
    const readings = values.map(([name, value]) => ({ name, old: undefined, value }));
    this.#builder.addWrites(this.#originOf(host), readings);
  }

  #originOf({ incarnation }: Host): Origin {
    return { event: this.#now.event, atMs: this.#now.atMs, server: incarnation.server };
  }

  finish(failure: RunFailure | undefined, excused?: string): Timeline {
    this.#endEvent();
    this.#builder.addEnd(this.#now, failure?.reason, excused);
    const timeline = this.#builder.result();
    if (this.#setup.scope.operations)
      return { ...timeline, entries: timeline.entries.slice(-1), service: operationsOf(timeline) };
    // An exception is traced after its stack has unwound.
    const error = timeline.entries.find(
      (it) => it.topic === "ERRO" && it.content === failure?.reason,
    );
    const line =
      failure?.kind === "error" && failure.excerpt && /^.+?:\d+(?=:\d+)/.exec(failure.place!);
    if (error && line) Object.assign(error, { stack: this.#builder.stackOf([line[0]]) });
    const isShown = ({ path: [root] }: Change) =>
      root === undefined || this.#shown.has(root) || this.#setup.scope.query?.field !== undefined;
    const entries = timeline.entries.flatMap((entry) => {
      const changes = entry.changes?.filter(isShown);
      if (changes?.length === entry.changes?.length) return entry;
      return changes!.length > 0 ? { ...entry, changes } : [];
    });
    const own = this.#ownFields();
    const holdsRaft = own.includes("commitIndex");
    const fieldsNote = holdsRaft
      ? undefined
      : `the fields of '${reportedName}' are what inspect() or state() reports after each event`;
    return { ...timeline, entries: withReportedState(entries, own, holdsRaft), fieldsNote };
  }

  /** Returns the names of the fields that the user's objects have, and that their code assigns. */
  #ownFields(): readonly string[] {
    const assigned = new Set(this.#setup.sites.map(({ key = "" }) => bareKey(key)));
    const namesIn = (value: Value): readonly string[] =>
      hasParts(value) && !Array.isArray(value)
        ? Object.entries(value).flatMap(([key, part]) => [bareKey(key), ...namesIn(part)])
        : [];
    this.#firstMirror?.sweep(true);
    return namesIn(this.#firstMirror?.state() ?? {}).filter((name) => assigned.has(name));
  }
}
