// Matches the changes of a lab's fields with the statements that made them.

import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { patched, writeOf } from "@raft-stress/go/recorder";
import type { Origin, Reading, TimelineBuilder, Value, Write } from "@raft-stress/timeline";

const idOf = ({ group, server }: Origin) => `${group}/${server}`;
const isSameServer = (a: Origin, b: Origin) => a.server === b.server && a.group === b.group;

export class FieldWrites {
  readonly #builder: TimelineBuilder;
  /** By server, its objects. */
  readonly #fields = new Map<string, Record<string, Value>>();
  /** The changes that the next record explains. */
  readonly #readings: { owner: Origin; reading: Reading }[] = [];
  /** The latest statement. One with several targets has a record for each. */
  #open: { origin: Origin; readings: Reading[]; writes: Write[] } | undefined;
  /** The record of a call of Decode comes before the change. */
  #isDecoding = false;

  constructor(builder: TimelineBuilder) {
    this.#builder = builder;
  }

  take(record: ExecutionRecord, origin: Origin): void {
    const open = this.#open;
    if (record.kind === "+fields") {
      const [{ name, patch }, fields] = [record, this.#fields.get(idOf(origin))!];
      const reading = { name, old: fields[name], value: patched(fields[name], patch) };
      fields[name] = reading.value;
      if (record.isAfterGap) {
        this.flush();
        this.#builder.addState(origin, { [name]: reading.value });
      } else if (this.#isDecoding && open && isSameServer(open.origin, origin))
        open.readings.push(reading);
      else this.#readings.push({ owner: origin, reading });
      return;
    }
    const isDecode = record.kind === "set" && record.operation === "decode";
    const write = record.kind === "set" ? writeOf(record) : undefined;
    const isSameLine =
      open?.readings[0] && open.origin.stack === origin.stack && open.origin.event === origin.event;
    // The same target again means that a loop has repeated the statement.
    const isRepeated = open?.writes.some(({ target }) => target === write?.target);
    if (!write || isDecode || !isSameLine || isRepeated || this.#readings.length > 0) this.flush();
    this.#isDecoding = isDecode;
    if (record.kind === "boot") this.#fields.set(idOf(origin), {});
    if (write || record.kind === "+wrote") {
      this.#open ??= { origin, readings: [], writes: [] };
      this.#open.writes.push(write ?? {});
    }
    if (this.#readings.length === 0) return;
    const writer = isDecode || record.server?.isKilled ? undefined : this.#open;
    for (const { owner, reading } of this.#readings.splice(0))
      if (writer && isSameServer(owner, writer.origin)) writer.readings.push(reading);
      else this.#builder.addWrites(owner, [reading]);
  }

  /** Must be called before any other entry is added. */
  flush(): void {
    const open = this.#open;
    this.#open = undefined;
    if (open) this.#builder.addWrites(open.origin, open.readings, ...open.writes);
  }
}
