import type { Buffer } from "node:buffer";
import { Duplex } from "node:stream";
import { setTimeout } from "../timers.ts";
import { catchListenerErrors } from "./exchange.ts";

/** The `socket` of one request or response. It collects what is written, and receives nothing. */
export class HttpSocket extends Duplex {
  readonly written: Buffer[] = [];
  readonly remoteAddress = "127.0.0.1";
  readonly connecting = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    // Nothing forwards 'drain' to a response, so a write must never have to wait.
    super({ writableHighWaterMark: 2 ** 30, allowHalfOpen: false });
    catchListenerErrors(this).on("error", () => {});
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.written.push(chunk);
    this.#timer?.refresh();
    done();
  }

  override _final(): void {
    this.destroy();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#timer?.close();
    done(error);
  }

  setTimeout(delayMs: number, onTimeout?: () => void): this {
    this.#timer?.close();
    this.#timer = undefined;
    if (delayMs > 0 && !this.destroyed)
      this.#timer = setTimeout(() => this.emit("timeout"), delayMs);
    return onTimeout ? this.once("timeout", onTimeout) : this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}
