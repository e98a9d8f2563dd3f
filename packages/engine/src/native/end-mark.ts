// When the processes of a run have ended, the launcher writes an end marker and the wait status to
// the socket that carried their reports.

const mark = Buffer.from("\xf5raft-stress", "latin1");
const endBytes = mark.length + 4;

/**
 * Separates the reports of runs from their end markers, regardless of how the socket splits the
 * bytes.
 */
export class EndMarkReader {
  /** Trailing bytes that are held back because they may begin an end marker. */
  #held: Buffer = Buffer.alloc(0);

  /** `status` is the wait(2) status if the run has ended. Nothing follows it until the next run. */
  read(chunk: Buffer): { readonly reports: Buffer; readonly status?: number } {
    const bytes = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    let offset = Math.max(0, bytes.length - endBytes);
    while (offset < bytes.length && !mayBeginEndMark(bytes, offset)) offset++;
    const [reports, end] = [bytes.subarray(0, offset), bytes.subarray(offset)];
    const isComplete = end.length === endBytes;
    this.#held = isComplete ? Buffer.alloc(0) : end;
    return isComplete ? { reports, status: end.readUInt32LE(mark.length) } : { reports };
  }
}

function mayBeginEndMark(bytes: Buffer, offset: number): boolean {
  const length = Math.min(mark.length, bytes.length - offset);
  return bytes[offset] === mark[0] && bytes.compare(mark, 0, length, offset, offset + length) === 0;
}
