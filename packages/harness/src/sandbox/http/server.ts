import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import type { RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { currentSimulation, refuse } from "../../sim/current-run.ts";
import type { HttpRequest, HttpResponse } from "../../sim/host-network.ts";
import { random } from "../randomness.ts";
import { nextTick } from "../ticks.ts";
import { receive } from "./content-length.ts";
import {
  bodyOf,
  bytesOf,
  catchListenerErrors,
  currentNetwork,
  headersOf,
  incomingMessage,
  realHttp,
} from "./exchange.ts";
import { HttpSocket } from "./socket.ts";

/** The simulated `http.Server`. Its listeners get Node's own request and response objects. */
export class Server extends EventEmitter {
  /** The time after which the socket of an unanswered request times out; 0 for never. */
  timeout = 0;
  #bound: { readonly address: AddressInfo; readonly release: () => void } | undefined;

  constructor(...args: unknown[]) {
    super();
    const listener = args.find(isFunction);
    if (listener) this.on("request", listener as RequestListener);
    catchListenerErrors(this);
  }

  get listening(): boolean {
    return this.#bound !== undefined;
  }

  listen(...args: unknown[]): this {
    const network = currentNetwork("server.listen", this.listen);
    const [first, second] = args.filter((arg) => !isFunction(arg));
    const options = (typeof first === "object" ? { ...first } : { port: first, host: second }) as {
      readonly port?: unknown;
      readonly host?: unknown;
      readonly path?: unknown;
    };
    const given = options.path ?? options.port ?? 0;
    if (!/^\d+$/.test(String(given))) {
      const why = "it needs a port number; check the server's settings";
      refuse(`called server.listen(${String(given)})`, why, this.listen);
    }
    const port = Number(given) || 32768 + Math.floor(random() * 28000);
    const host = typeof options.host === "string" ? options.host : "0.0.0.0";
    const onListening = args.find(isFunction);
    if (onListening) this.once("listening", onListening);
    const release = network.listen(host, port, (request) => this.#respond(request));
    if (release === undefined) {
      const error = new Error(`listen EADDRINUSE: address already in use ${host}:${port}`);
      nextTick(() => this.emit("error", Object.assign(error, { code: "EADDRINUSE", port })));
      return this;
    }
    const address = host === "localhost" ? "127.0.0.1" : host;
    const family = address.includes(":") ? "IPv6" : "IPv4";
    this.#bound = { address: { address, family, port }, release };
    nextTick(() => this.emit("listening"));
    return this;
  }

  address(): AddressInfo | null {
    return this.#bound?.address ?? null;
  }

  close(onClose?: () => void): this {
    this.#bound?.release();
    this.#bound = undefined;
    if (onClose) this.once("close", onClose);
    nextTick(() => this.emit("close"));
    return this;
  }

  closeAllConnections(): void {}

  closeIdleConnections(): void {}

  setTimeout(delayMs = 0, onTimeout?: () => void): this {
    this.timeout = delayMs;
    return onTimeout ? this.on("timeout", onTimeout) : this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  #respond(request: HttpRequest): Promise<HttpResponse | undefined> {
    const { method, url, headers } = request;
    const received = receive(headers, bytesOf(request.body), `the request for ${url}`);
    if (received.framing === "invalid") return Promise.resolve(badRequest);
    // Without a listener, Node also treats the handshake as an ordinary request.
    if (headers.upgrade !== undefined && this.listenerCount("upgrade") > 0)
      noteUnsupported(`an HTTP upgrade to '${headers.upgrade}'`);
    if (headers.accept === "text/event-stream") noteUnsupported("an event stream");
    const socket = new HttpSocket();
    const req = incomingMessage(socket, headers, received, { method, url });
    const res = catchListenerErrors(new (realHttp().ServerResponse)(req));
    // Node's Date header comes from the real clock.
    res.sendDate = false;
    Object.defineProperty(res, "chunkedEncoding", { get: () => false, set() {} });
    res.assignSocket(socket as never);
    socket.setTimeout(this.timeout).on("timeout", () => {
      const emitters = req.complete ? [res, this] : [req, res, this];
      const handled = emitters.filter((emitter: EventEmitter) => emitter.emit("timeout", socket));
      if (handled.length === 0) socket.destroy();
    });
    return new Promise((resolve) => {
      socket.on("close", () => resolve(undefined));
      res.on("finish", () => {
        resolve(parseResponse(Buffer.concat(socket.written)));
        req.resume();
        socket.destroy();
      });
      this.emit("request", req, res);
      if (received.framing !== "excess" || res.writableEnded) return;
      resolve(badRequest);
      socket.destroy();
    });
  }
}

/** Node's answer to bytes that it cannot parse. */
const badRequest: HttpResponse = { status: 400, statusText: "Bad Request", headers: {}, body: "" };

function noteUnsupported(use: string): void {
  const findings = currentSimulation()?.findings;
  if (findings === undefined) return;
  findings.unsupportedTransport ??=
    `a server asked for ${use}, but only whole requests and responses are simulated. Replace ` +
    "that transport with adapter.call() or adapter.send() (raft-stress help typescript-raft)";
}

function isFunction(value: unknown): value is () => void {
  return typeof value === "function";
}

/** Parses what a ServerResponse has written, which is never in chunked encoding. */
function parseResponse(bytes: Buffer): HttpResponse {
  const end = bytes.indexOf("\r\n\r\n");
  const [statusLine, ...lines] = bytes.toString("latin1", 0, end).split("\r\n");
  const [, code, ...words] = statusLine!.split(" ");
  const [status, rest] = [Number(code), bytes.subarray(end + 4)];
  // An informational response, such as 103 Early Hints, precedes the real one.
  if (status < 200 && rest.length > 0) return parseResponse(rest);
  const headers = headersOf(lines.map((line) => line.split(/: (.*)/) as [string, string]));
  return { status, statusText: words.join(" "), headers, body: bodyOf(rest) };
}
