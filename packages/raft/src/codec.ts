import type { Members } from "./api.ts";
import { DamagedStateError } from "./assert.ts";
import { ByteReader, ByteWriter, MAX_VARINT_BYTES } from "./bytes.ts";
import type { Configuration, Entry } from "./messages.ts";
import { readValue, writeValue } from "./value.ts";

/**
 * The persistent state of Figure 2 as bytes:
 *
 *     format  currentTerm  votedFor + 1 (0: none)  snapshotIndex  snapshotTerm
 *     entryCount  { term  command } ...
 *
 * All values except the commands are varints. The log keeps its entries encoded as well: otherwise
 * every save would encode the whole log.
 *
 * In an entry with members (§6), MEMBERS and the members replace the command. If the snapshot
 * covers such an entry, the state begins with MEMBERS and the configuration at snapshotIndex.
 */
const FORMAT = 1;

/** No encoded value begins with this byte. */
const MEMBERS = 0x7f;

/** Bytes reserved for new entries at boot. */
const SPARE_ROOM = 256;

/**
 * Bytes reserved for the longest header before the first entry, so that header and entries are
 * contiguous.
 */
const HEADER_ROOM = 6 * MAX_VARINT_BYTES;

/** Reused for every header. It is copied before the next use. */
const header = new ByteWriter(HEADER_ROOM);

export interface PersistentState {
  readonly currentTerm: number;
  readonly votedFor: number | undefined;
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly entries: Entry[];
  /** §6: the configuration at snapshotIndex. Absent while the first one is in force there. */
  readonly configuration?: Configuration;
}

/** The state at first boot, for which an empty array is stored. */
const FIRST_STATE = Uint8Array.of(FORMAT, 0, 0, 0, 0, 0);

/** The log's entries in encoded form, updated with each change of the log. */
export class EncodedEntries {
  private readonly writer: ByteWriter;
  /** The size of each entry, in bytes. */
  private readonly sizes: number[];
  /** The offset behind the last entry. A failed `append` may leave bytes after it. */
  private end: number;

  /** Copies the `stored` entries. Takes over `sizes`. */
  constructor(stored: Uint8Array = new Uint8Array(0), sizes: number[] = []) {
    this.writer = new ByteWriter(HEADER_ROOM + stored.length + SPARE_ROOM);
    this.writer.bytes.set(stored, HEADER_ROOM);
    this.end = HEADER_ROOM + stored.length;
    this.sizes = sizes;
  }

  append(entry: Entry): void {
    this.writer.length = this.end;
    this.writer.varint(entry.term);
    if (entry.members !== undefined) this.writer.byte(MEMBERS);
    writeValue(this.writer, entry.members ?? entry.command);
    this.sizes.push(this.writer.length - this.end);
    this.end = this.writer.length;
  }

  /** Keeps the first `count` entries. */
  truncateTo(count: number): void {
    while (this.sizes.length > count) this.end -= this.sizes.pop()!;
  }

  dropFirst(count: number): void {
    const dropped = this.sizes.splice(0, count).reduce((sum, size) => sum + size, 0);
    this.writer.bytes.copyWithin(HEADER_ROOM, HEADER_ROOM + dropped, this.end);
    this.end -= dropped;
  }

  /** Returns the whole persistent state. The bytes are valid until the next change. */
  withHeader(
    currentTerm: number,
    votedFor: number | undefined,
    snapshotIndex: number,
    snapshotTerm: number,
    configuration?: Configuration,
  ): Uint8Array {
    const vote = votedFor === undefined ? 0 : votedFor + 1;
    header.length = 0;
    header.varint(FORMAT);
    header.varint(currentTerm);
    header.varint(vote);
    header.varint(snapshotIndex);
    header.varint(snapshotTerm);
    header.varint(this.sizes.length);
    const { bytes } = this.writer;
    const start = HEADER_ROOM - header.length;
    for (let i = 0; i < header.length; i++) bytes[start + i] = header.bytes[i]!;
    const state = bytes.subarray(start, this.end);
    return configuration === undefined ? state : withConfiguration(configuration, state);
  }
}

function withConfiguration(configuration: Configuration, state: Uint8Array): Uint8Array {
  const writer = new ByteWriter(SPARE_ROOM + state.length);
  writer.byte(MEMBERS);
  writeValue(writer, configuration);
  writer.copy(state);
  return writer.bytes.subarray(0, writer.length);
}

/** Decodes a persistent state. Also returns the encoded entries for the log. */
export function restore(stored: Uint8Array): {
  readonly state: PersistentState;
  readonly encoded: EncodedEntries;
} {
  const bytes = stored.length === 0 ? FIRST_STATE : stored;
  const reader = new ByteReader(bytes);
  const configuration = readAfterMark(reader) as Configuration | undefined;
  const format = reader.varint();
  if (format !== FORMAT)
    throw new DamagedStateError(`the persisted state has format ${format}, expected ${FORMAT}`);
  const currentTerm = reader.varint();
  const vote = reader.varint();
  const snapshotIndex = reader.varint();
  const snapshotTerm = reader.varint();
  const count = reader.varint();
  const encoded = bytes.subarray(reader.offset);
  const entries: Entry[] = [];
  const sizes: number[] = [];
  for (let i = 0; i < count; i += 1) {
    const start = reader.offset;
    const term = reader.varint();
    const members = readAfterMark(reader) as Members | undefined;
    entries.push(
      members === undefined
        ? { term, command: readValue(reader) }
        : { term, command: undefined, members },
    );
    sizes.push(reader.offset - start);
  }
  if (reader.offset !== bytes.length)
    throw new DamagedStateError(
      `the persisted state is corrupt: ${count} entries end at byte ${reader.offset} of ` +
        `${bytes.length}`,
    );
  const votedFor = vote === 0 ? undefined : vote - 1;
  const state = { currentTerm, votedFor, snapshotIndex, snapshotTerm, entries };
  return {
    state: configuration === undefined ? state : { ...state, configuration },
    encoded: new EncodedEntries(encoded, sizes),
  };
}

/** Returns the value after MEMBERS; undefined if the next byte is another one. */
function readAfterMark(reader: ByteReader): unknown {
  if (reader.bytes[reader.offset] !== MEMBERS) return undefined;
  reader.offset += 1;
  return readValue(reader);
}
