// Indexes the statements of a plain test's timeline by what they change.
import { addTo } from "@raft-stress/system/groups";
import {
  type Accesses,
  type Statement,
  statementsOf,
  stepOf,
  type Timeline,
  type TimelineEntry,
} from "@raft-stress/timeline";
import { Instances } from "./instances.ts";

/** One execution of a line. */
export interface Step extends Accesses {
  readonly position: number;
  /** Its write if it has one, and otherwise its first entry. */
  readonly entry: TimelineEntry;
  readonly place: string;
  readonly statement: Statement;
  /** The object that it writes to, such as `peer#2`, or else the receiver of its method. */
  readonly object: string | undefined;
  /** The last statements of the calls that it has made. */
  readonly returns: readonly Statement[];
  /** The last operand of its condition that was evaluated. */
  readonly condition?: { readonly source: string; readonly isTrue: boolean } | undefined;
}

const noAccesses: Accesses = { uses: [], changes: [] };

export class Steps {
  readonly instances: Instances;
  readonly #timeline: Timeline;
  readonly #byStatement = new Map<Statement, Step>();
  readonly #byPlace = new Map<string, Step[]>();
  readonly #byChange = new Map<string, Step[]>();
  /** A loop tests its condition again without a step that has the accesses. */
  readonly #accessesByPlace = new Map<string, Accesses>();
  readonly #latestByGoroutine = new Map<number | undefined, Statement>();

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    const failedAt = timeline.entries.findIndex(({ topic }) => topic === "FAIL");
    const failure = timeline.entries[failedAt];
    for (const statement of new Set(statementsOf(timeline).values())) {
      const step = this.#stepOf(statement);
      // What the test does after its check, such as its clean-up, cannot have made it fail.
      if (statement.start > failedAt && step.entry.goroutine === failure?.goroutine) continue;
      this.#byStatement.set(statement, step);
      this.#latestByGoroutine.set(step.entry.goroutine, statement);
      addTo(this.#byPlace, step.place, step);
      for (const key of step.changes) addTo(this.#byChange, key, step);
    }
    this.instances = new Instances(timeline, this.#byStatement.values());
  }

  of(statements: readonly Statement[]): readonly Step[] {
    return statements.flatMap((statement) => this.#byStatement.get(statement) ?? []);
  }

  at(place: string): readonly Step[] {
    return this.#byPlace.get(place) ?? [];
  }

  /** Returns the steps that change a variable, a field of any object, or a kind of channel. */
  changing(key: string): readonly Step[] {
    return this.#byChange.get(key) ?? [];
  }

  #stepOf(statement: Statement): Step {
    const entries = statement.positions.map((each) => this.#timeline.entries[each]!);
    const parts = entries.flatMap((entry) => stepOf(entry) ?? []);
    const place = `${statement.call.function.file}:${statement.line}`;
    const own = parts.flatMap(({ accesses }) => accesses ?? []);
    if (own.length > 0) {
      const uses = [...new Set(own.flatMap((each) => each.uses))];
      const changes = [...new Set(own.flatMap((each) => each.changes))];
      const declares = own.flatMap((each) => each.declares ?? []);
      const decides = own.some((each) => each.decides);
      this.#accessesByPlace.set(place, { uses, changes, declares, decides });
    }
    const effect = Math.max(
      entries.findIndex(({ topic }) => topic === "SETS"),
      0,
    );
    const { content } = entries[effect]!;
    const written =
      typeof content !== "string" && content.kind === "write" ? content.object : undefined;
    const returns = statement.calls.flatMap(({ statements }) => statements.slice(-1));
    // A call that began before the recording, such as a long poll, is not linked to its caller.
    const previous = this.#latestByGoroutine.get(entries[0]!.goroutine);
    const isResumed =
      statement.call.args === undefined && statement === statement.call.statements[0];
    if (previous !== undefined && isResumed) returns.push(previous);
    // A spread here would take half of the time of a slice.
    const accesses = this.#accessesByPlace.get(place) ?? noAccesses;
    const { uses, changes, declares = [], decides = false } = accesses;
    return {
      uses,
      changes,
      declares,
      decides,
      position: statement.positions[effect]!,
      entry: entries[effect]!,
      place,
      statement,
      object: written ?? statement.call.object,
      returns,
      condition: parts.findLast((part) => part.step === "condition"),
    };
  }
}
