// When the processes of a run have ended, the launcher writes a mark and the wait status to the
// socket that has carried their reports.

const mark = Buffer.from("\xf5raft-stress", "latin1");
const endBytes = mark.length + 4;

/** Separates the reports of runs from their ends, however the socket splits the bytes. */
export class EndMarkReader {
  /** The last bytes, if they may be the beginning of an end. */
  #held: Buffer = Buffer.alloc(0);

  /** `status`: that of wait(2), if the run has ended. Nothing follows an end until the next run. */
  read(chunk: Buffer): { readonly reports: Buffer; readonly status?: number } {
    const bytes = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    let at = Math.max(0, bytes.length - endBytes);
    while (at < bytes.length && !beginsEnd(bytes, at)) at++;
    const [reports, end] = [bytes.subarray(0, at), bytes.subarray(at)];
    const isWhole = end.length === endBytes;
    this.#held = isWhole ? Buffer.alloc(0) : end;
    return isWhole ? { reports, status: end.readUInt32LE(mark.length) } : { reports };
  }
}

function beginsEnd(bytes: Buffer, at: number): boolean {
  const length = Math.min(mark.length, bytes.length - at);
  return bytes[at] === mark[0] && bytes.compare(mark, 0, length, at, at + length) === 0;
}
