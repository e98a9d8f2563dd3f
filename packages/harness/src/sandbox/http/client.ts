import { Buffer } from "node:buffer";
import type { IncomingMessage, OutgoingMessage, RequestOptions } from "node:http";
import { Writable } from "node:stream";
import { urlToHttpOptions } from "node:url";
import type { HostNetwork, HttpResponse } from "../../sim/host-network.ts";
import { nextTick } from "../ticks.ts";
import { setTimeout } from "../timers.ts";
import { keepAliveMs, parseError } from "./content-length.ts";
import {
  catchListenerErrors,
  hangUp,
  headersOf,
  incomingMessage,
  realHttp,
  receiveResponse,
  send,
} from "./exchange.ts";
import { HttpSocket } from "./socket.ts";

/** Merges the arguments of `http.request`: a URL, options, or both. */
export function requestOptions(args: readonly unknown[]): RequestOptions {
  const parts = args.map((arg) =>
    typeof arg === "string" || arg instanceof URL ? urlToHttpOptions(new URL(arg)) : arg,
  );
  return Object.assign({}, ...parts.filter((part) => typeof part === "object"));
}

function urlOf({ protocol, hostname, host, port, path }: RequestOptions): URL {
  // A request for a proxy has a whole URL as its path. There are no proxies, so it goes there.
  if (/^https?:\/\//.test(path ?? "")) return new URL(path!);
  const name = hostname || host || "localhost";
  const authority = `${/^[^[].*:.*:|^::/.test(name) ? `[${name}]` : name}${port ? `:${port}` : ""}`;
  return new URL(`${protocol}//${authority}${path ?? "/"}`);
}

const headerMethods = [
  "setHeader", "appendHeader", "getHeader", "getHeaders", "getHeaderNames", "hasHeader",
  "removeHeader",
] as const; // biome-ignore format: a list

/** The simulated `http.ClientRequest`. The request is sent as one message when it ends. */
export class ClientRequest extends Writable {
  readonly socket = new HttpSocket();
  readonly method: string;
  readonly path: string;
  res: IncomingMessage | undefined;
  readonly #network: HostNetwork;
  readonly #url: URL;
  /** Stores and validates the headers. */
  readonly #head: OutgoingMessage = new (realHttp().OutgoingMessage)();
  readonly #chunks: Buffer[] = [];

  constructor(network: HostNetwork, options: RequestOptions) {
    super({ autoDestroy: false });
    this.#network = network;
    this.#url = urlOf(options);
    this.method = (options.method ?? "GET").toUpperCase();
    this.path = options.path ?? "/";
    const head = this.#head;
    for (const name of headerMethods) {
      const method = (...args: unknown[]) => {
        const result: unknown = Reflect.apply(head[name], head, args);
        return result === head ? this : result;
      };
      Object.assign(this, { [name]: method });
    }
    for (const [name, value] of Object.entries(options.headers ?? {})) head.setHeader(name, value!);
    if (options.auth && !head.hasHeader("authorization"))
      head.setHeader("authorization", `Basic ${Buffer.from(options.auth).toString("base64")}`);
    catchListenerErrors(this);
    this.socket.on("timeout", () => this.emit("timeout"));
    this.socket.on("close", () => this.destroy(this.socket.errored ?? undefined));
    const agent = options.agent as { readonly options?: RequestOptions } | undefined;
    this.setTimeout(options.timeout ?? agent?.options?.timeout ?? 0);
    if (options.signal) this.#abortOn(options.signal);
    nextTick(() => this.emit("socket", this.socket));
  }

  /** Node's `addAbortSignal` would ignore the signal once the request has been written. */
  #abortOn(signal: AbortSignal): void {
    const abort = () => {
      const error = new Error("The operation was aborted", { cause: signal.reason });
      this.destroy(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort);
    this.on("close", () => signal.removeEventListener("abort", abort));
  }

  setTimeout(delayMs: number, onTimeout?: () => void): this {
    this.socket.setTimeout(delayMs);
    return onTimeout ? this.once("timeout", onTimeout) : this;
  }

  abort(): void {
    nextTick(() => this.emit("abort"));
    this.destroy();
  }

  flushHeaders(): void {}

  setNoDelay(): void {}

  setSocketKeepAlive(): void {}

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#chunks.push(chunk);
    done();
  }

  override _final(done: () => void): void {
    const headers = headersOf(Object.entries(this.#head.getHeaders()));
    const content = Buffer.concat(this.#chunks);
    send(this.#network, { method: this.method, url: this.#url, headers, content }, (outcome) => {
      if (outcome instanceof Error) this.destroy(outcome);
      else if (!this.destroyed) this.#receive(outcome);
    });
    done();
  }

  #receive(response: HttpResponse): void {
    const received = receiveResponse(response, this.method, this.#url);
    if (received.framing === "invalid") {
      this.destroy(parseError("HPE_INVALID_CONTENT_LENGTH"));
      return;
    }
    const status = { statusCode: response.status, statusMessage: response.statusText };
    const res = incomingMessage(this.socket, response.headers, received, status);
    this.res = Object.assign(res, { req: this });
    if (res.complete) this.socket.setTimeout(0);
    else setTimeout(() => this.destroy(), keepAliveMs);
    res.on("close", () => this.destroy());
    if (!this.emit("response", res)) res.resume();
    if (received.framing === "excess") this.emit("error", parseError("HPE_INVALID_CONSTANT"));
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.socket.destroy();
    if (this.res?.complete === false) this.res.destroy(hangUp("aborted"));
    done(error ?? (this.res ? null : hangUp()));
  }
}
