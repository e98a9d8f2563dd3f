// Hides the values of variables in the output of a run, and in the files that it has left.
import { appendFileSync, chmodSync, constants, lstatSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { replaceWithDraft } from "@raft-stress/system/atomic-write";
import { readPart } from "@raft-stress/system/file-parts";
import { entriesIn, isAccessible } from "@raft-stress/system/files";
import type { Secrets } from "./secrets.ts";

/** An output may be longer than the longest string. */
const chunkBytes = 16 * 1024 ** 2;

interface Chunk {
  readonly bytes: Buffer;
  readonly isChanged: boolean;
}

/** Applies `edit` to chunks of whole lines. `read` returns the bytes from a position on. */
function* editedChunks(
  size: number,
  read: (position: number, length: number) => Buffer,
  edit: (text: string) => string,
): Generator<Chunk> {
  for (let position = 0; position < size; ) {
    const part = read(position, Math.min(chunkBytes, size - position));
    if (part.length === 0) return;
    const lineEnd = position + part.length < size ? part.lastIndexOf("\n") + 1 : 0;
    const bytes = part.subarray(0, lineEnd || part.length);
    const text = bytes.toString("latin1");
    const edited = edit(text);
    const isChanged = edited !== text;
    yield { bytes: isChanged ? Buffer.from(edited, "latin1") : bytes, isChanged };
    position += bytes.length;
  }
}

const editOf = (secrets: Secrets) => (text: string) =>
  text.includes("\0") ? secrets.overwrite(text) : secrets.hide(text);

/** With `isJson`, the bytes are lines of JSON. */
export function hideInBytes(secrets: Secrets, given: Uint8Array, isJson = false): Buffer {
  const all = Buffer.from(given.buffer, given.byteOffset, given.length);
  const read = (position: number, length: number) => all.subarray(position, position + length);
  const edit = isJson ? (text: string) => secrets.hideInJson(text) : editOf(secrets);
  const chunks = [...editedChunks(all.length, read, edit)];
  return chunks.some((it) => it.isChanged) ? Buffer.concat(chunks.map((it) => it.bytes)) : all;
}

/**
 * Changes a temporary file, or all those below a directory. A run may have linked them to files of
 * the user, so no link is followed, and each file is replaced instead of overwritten.
 */
export function hideInFiles(secrets: Secrets, path: string): void {
  if (secrets.isEmpty || !isAccessible(path, constants.R_OK)) return;
  const stats = lstatSync(path);
  if (stats.isDirectory())
    for (const { name } of entriesIn(path)) hideInFiles(secrets, join(path, name));
  if (!stats.isFile()) return;
  const read = (position: number, length: number) => readPart(path, length, position);
  const chunks = () => editedChunks(stats.size, read, editOf(secrets));
  if (!isAnyChanged(chunks())) return;
  if (!isAccessible(dirname(path), constants.W_OK)) chmodSync(dirname(path), 0o700);
  replaceWithDraft(path, (draft) => {
    writeFileSync(draft, "", { mode: stats.mode | 0o600 });
    for (const { bytes } of chunks()) appendFileSync(draft, bytes);
  });
}

function isAnyChanged(chunks: Iterable<Chunk>): boolean {
  for (const { isChanged } of chunks) if (isChanged) return true;
  return false;
}
