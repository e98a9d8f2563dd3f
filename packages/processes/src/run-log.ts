import { passTailBytes } from "@raft-stress/go-output";
import { LimitedLog, maxParsedBytes } from "@raft-stress/system/log-limit";
import { decode } from "@raft-stress/system/text-file";

/** The file with a run's output, as text. */
export class RunLog extends LimitedLog {
  /** Appends a raft-stress message on a line of its own. */
  note(line: string): void {
    const { size } = this;
    const atLineStart = size === 0 || this.read(size - 1, 1)[0] === 0x0a;
    this.append(Buffer.from(`${atLineStart ? "" : "\n"}raft-stress: ${line}\n`));
  }

  /** Returns the last bytes as text. */
  tail(bytes = passTailBytes): string {
    const { size } = this;
    const length = Math.min(size, bytes);
    const read = this.read(size - length, length);
    // PowerShell writes UTF-16 with a byte order mark. Other programs may add UTF-8 to that.
    const isUtf16 = read[0]! >= 0xfe && read.subarray(-2).includes(0);
    return isUtf16 ? decode(read) : read.toString("utf8");
  }

  /** Whether `whole` lacks the middle of the output. */
  get isCut(): boolean {
    return this.cutBytes > 0 || this.size > maxParsedBytes;
  }

  /** Returns the output as text. The middle of a very long one is left out. */
  whole(): string {
    const { size } = this;
    return size <= maxParsedBytes ? this.tail(size) : this.text();
  }
}
