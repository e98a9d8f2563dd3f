// Records the timeline of a TypeScript run. The user's code has been instrumented to call
// `declare`, `created`, `scope`, `on`, `at` and `wrote`; see cli/src/user-raft/instrument.ts.
import { callSites } from "../sim/call-sites.ts";
import type { Host } from "../sim/sandbox.ts";
import type { Simulation } from "../sim/simulation.ts";
import { entryAt, type Reading, TimelineBuilder } from "../timeline/builder.ts";
import { withReportedState } from "../timeline/reported-state.ts";
import { type EventWindow, type Scope, windowAt } from "../timeline/scope.ts";
import { entryOfLine, type Origin, type Timeline } from "../timeline/timeline.ts";
import { formatValue } from "../timeline/values.ts";
import { type Accessors, ObjectReader, type Snapshot } from "./object-reader.ts";

/** An expression that writes. */
export interface WriteSite {
  /** What it writes. A last key that is computed is left out, and passed to `at`. */
  readonly target?: string;
  /** Whether its result is the value that it has written. */
  readonly isAssignment: boolean;
}

export interface RecorderSetup {
  readonly scope: Scope;
  readonly sites: readonly WriteSite[];
  /** For each line of each script, its line in the user's sources. */
  readonly places: Readonly<Record<string, readonly (string | undefined)[]>>;
}

/** An instance of a class or a closure, which a server has created when it started. */
interface Root {
  readonly name: string;
  readonly object: object;
  snapshot?: Snapshot;
}

interface Incarnation {
  readonly host: Host;
  readonly instances: Root[];
  readonly closures: Root[];
  /** Undefined until the end of the event in which it has created its first object. */
  roots?: Root[];
}

/** A server may have an object of a class for each peer. More are its data, not its parts. */
const maxTwins = 9;

export class TimelineRecorder {
  readonly #setup: RecorderSetup;
  readonly #reader = new ObjectReader();
  readonly #incarnations = new WeakMap<Host, Incarnation>();
  /** Those whose code has run in the current event. */
  readonly #active = new Set<Incarnation>();
  /** The names of the roots that have changed. The others are mostly temporary objects. */
  readonly #changed = new Set<string>();
  /** By site, the object and the key that it is about to write. */
  readonly #owners: unknown[] = [];
  readonly #keys: unknown[] = [];
  #builder: TimelineBuilder;
  #simulation: Simulation | undefined;
  #now = { event: 0, atMs: 0 };
  #window: EventWindow | undefined;

  constructor(setup: RecorderSetup) {
    this.#setup = setup;
    this.#builder = new TimelineBuilder(setup.scope);
  }

  beforeEvent(event: number, timeUs: number, owner: number): void {
    this.#endEvent();
    this.#now = { event, atMs: timeUs / 1000 };
    const window = windowAt(this.#setup.scope, event);
    if (window !== this.#window && window !== undefined && window[0] > 0) this.#addStates();
    this.#window = window;
    const incarnation = this.#incarnations.get(this.#simulation!.hosts[owner]!);
    if (incarnation !== undefined) this.#active.add(incarnation);
  }

  #addStates(): void {
    for (const host of this.#simulation!.hosts) {
      const incarnation = host?.incarnation.alive ? this.#incarnations.get(host) : undefined;
      const objects = incarnation?.roots?.map(({ name, snapshot }) => [name, snapshot!.value]);
      if (objects)
        this.#builder.addState(this.#originOf(incarnation!), Object.fromEntries(objects));
    }
  }

  beforePass(simulation: Simulation): void {
    this.#active.clear();
    this.#now = { event: 0, atMs: 0 };
    this.#simulation = simulation;
    this.#builder = new TimelineBuilder(this.#setup.scope);
    simulation.trace.listen((entry) =>
      this.#builder.add({ ...entryOfLine(entry), stack: this.#stack() }),
    );
  }

  declare({ prototype }: { prototype: object }, accessors: Accessors): void {
    this.#reader.accessors.set(prototype, accessors);
  }

  created(object: object): void {
    this.#starting()?.instances.push({ name: object.constructor.name || "object", object });
  }

  scope(name: string, accessors: () => Accessors): void {
    const [incarnation, prototype] = [this.#starting(), {}];
    if (incarnation === undefined) return;
    this.declare({ prototype }, accessors());
    incarnation.closures.push({ name, object: Object.create(prototype) });
  }

  on<T>(site: number, owner: T): T {
    this.#owners[site] = owner;
    return owner;
  }

  at<T>(site: number, key: T): T {
    this.#keys[site] = key;
    return key;
  }

  wrote<T>(site: number, result: T): T {
    const incarnation = this.#current();
    if (incarnation === undefined) return result;
    const [owner, key] = [this.#owners[site] as object | undefined, this.#keys[site]];
    const isState = incarnation.roots
      ? owner === undefined || this.#reader.seen.has(owner)
      : owner === incarnation.instances[0]?.object;
    if (!isState) return result;
    const { target: written, isAssignment } = this.#setup.sites[site]!;
    const readings = this.#read(incarnation, owner);
    const isSimple = isAssignment && Object(result) !== result;
    if (readings.length === 0 && !isSimple) return result;
    const show = (value: unknown) => formatValue(this.#reader.read(value).value ?? null);
    const target = key === undefined ? written : `${written}[${show(key)}]`;
    const assigned = isSimple && {
      operation: "set" as const,
      value: this.#reader.read(result).value,
    };
    const origin = { ...this.#originOf(incarnation), stack: this.#stack() };
    this.#builder.addWrites(origin, readings, { target, ...assigned });
    return result;
  }

  #current(): Incarnation | undefined {
    const host = this.#simulation?.hosts[this.#simulation.currentServer];
    // To check a disk, the invariants start a second Raft on it.
    if (!host?.incarnation.alive || this.#simulation!.isReadingDisk) return undefined;
    let incarnation = this.#incarnations.get(host);
    if (incarnation === undefined) {
      incarnation = { host, instances: [], closures: [] };
      this.#incarnations.set(host, incarnation);
      const changes = [{ path: [], value: {} }];
      this.#builder.add(entryAt(this.#originOf(incarnation), "BOOT", "starts", changes));
    }
    this.#active.add(incarnation);
    return incarnation;
  }

  #starting(): Incarnation | undefined {
    const incarnation = this.#current();
    return incarnation?.roots ? undefined : incarnation;
  }

  /** Finds the changes that no hook has seen, such as those by libraries. */
  #endEvent(): void {
    for (const incarnation of this.#active) {
      if (!incarnation.host.incarnation.alive) continue;
      if (incarnation.roots === undefined) this.#chooseRoots(incarnation);
      this.#builder.addWrites(this.#originOf(incarnation), this.#read(incarnation));
    }
    this.#active.clear();
  }

  #chooseRoots(incarnation: Incarnation): void {
    for (const root of [...incarnation.instances, ...incarnation.closures]) {
      if (this.#reader.seen.has(root.object)) continue;
      incarnation.roots ??= [];
      const twins = incarnation.roots.filter(({ name }) => name.split("~")[0] === root.name).length;
      if (twins >= maxTwins) continue;
      incarnation.roots.push(twins === 0 ? root : { ...root, name: `${root.name}~${twins + 1}` });
      this.#reader.roots.add(root.object);
      this.#reader.read(root.object);
    }
  }

  #read({ roots = [] }: Incarnation, written?: object): readonly Reading[] {
    return roots.flatMap((root) => {
      const old = root.snapshot;
      root.snapshot = this.#reader.readAfterWrite(written, root.object, old);
      if (root.snapshot === old) return [];
      if (old !== undefined) this.#changed.add(root.name);
      return { name: root.name, old: old?.value, value: root.snapshot.value! };
    });
  }

  #originOf({ host }: Incarnation): Origin {
    return { ...this.#now, server: host.incarnation.server };
  }

  #stack(): number | undefined {
    const { places } = this.#setup;
    const placeOf = (site: NodeJS.CallSite) =>
      places[site.getFileName() ?? ""]?.[site.getLineNumber()! - 1] ?? [];
    return this.#builder.stackOf(callSites().flatMap(placeOf));
  }

  finish(failure: string | undefined): Timeline {
    this.#endEvent();
    this.#builder.addEnd(this.#now, failure);
    const timeline = this.#builder.result();
    const entries = timeline.entries.filter(({ changes }) => {
      const name = changes?.[0]?.path[0];
      return name === undefined || this.#changed.has(name) || this.#changed.size === 0;
    });
    if (entries.some(({ changes }) => changes?.[0]?.path.length)) return { ...timeline, entries };
    const fieldsNote = "no class or closure of yours holds the state, so it is that of inspect()";
    return { ...timeline, entries: withReportedState(entries), fieldsNote };
  }
}
