// Converts between Node's HTTP objects and the messages of the simulated network.
import { Buffer, isUtf8 } from "node:buffer";
import type { EventEmitter } from "node:events";
import type * as http from "node:http";
import { currentHost, currentSimulation, refuse } from "../../sim/current-run.ts";
import type {
  HostNetwork,
  HttpBody,
  HttpHeaders,
  HttpOutcome,
  HttpResponse,
} from "../../sim/host-network.ts";
import { builtinModule } from "../forbidden.ts";
import { type Received, receive } from "./content-length.ts";

/** Loaded at first use, because most Rafts do not need it. */
export const realHttp = () => builtinModule("node:http") as typeof http;

/** For code that runs between runs, or to read a disk: nothing arrives and nothing is answered. */
const unplugged: HostNetwork = { listen: () => () => {}, request() {} };

/** Returns the network of the running server. `caller` is the function `name`, which it called. */
export function currentNetwork(name: string, caller: (...args: never[]) => unknown): HostNetwork {
  const host = currentHost();
  if (!host?.incarnation.alive) return unplugged;
  const why = "only servers can use HTTP; in a test, call it within cluster.call()";
  return host.network ?? refuse(`called ${name}()`, why, caller);
}

export function bytesOf(body: HttpBody): Buffer {
  if (body instanceof Uint8Array) return Buffer.from(body);
  return Buffer.from(typeof body === "string" ? body : JSON.stringify(body));
}

/** The inverse of `bytesOf`. JSON stays text unless parsing it preserves every byte. */
export function bodyOf(content: Buffer | string): HttpBody {
  if (typeof content !== "string" && !isUtf8(content)) return new Uint8Array(content);
  const text = content.toString();
  try {
    const value: object = text.startsWith("{") && JSON.parse(text);
    return value && JSON.stringify(value) === text ? value : text;
  } catch {
    return text;
  }
}

/** A message arrives whole, so it needs no headers about its connection. */
const connectionHeaders = /^(connection|keep-alive|transfer-encoding)$/;

export function headersOf(lines: Iterable<readonly [string, unknown]>): HttpHeaders {
  const headers = new Map<string, string[]>();
  for (const [given, value] of lines) {
    const name = given.toLowerCase();
    if (!connectionHeaders.test(name))
      headers.set(name, [...(headers.get(name) ?? []), ...[value].flat().map(String)]);
  }
  return Object.fromEntries(
    [...headers].map(([name, values]) => [
      name,
      name === "set-cookie" ? values : values.join(", "),
    ]),
  );
}

export function linesOf(headers: HttpHeaders): [string, string][] {
  return Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => [name, value]),
  );
}

export interface Outgoing {
  readonly method: string;
  readonly url: URL;
  readonly headers: HttpHeaders;
  readonly content: Buffer | string;
}

/** Sends a request. `done` gets its response, or the error that Node's socket would emit. */
export function send(
  network: HostNetwork,
  { method, url, headers: given, content }: Outgoing,
  done: (outcome: Exclude<HttpOutcome, string> | Error) => void,
): void {
  const address = url.hostname.replaceAll(/[[\]]/g, "");
  const port = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  const length = Buffer.byteLength(content);
  const headers = {
    host: url.host,
    ...given,
    ...(length > 0 && { "content-length": given["content-length"] ?? `${length}` }),
  };
  const request = { method, url: url.pathname + url.search, port, headers, body: bodyOf(content) };
  network.request(address, request, (outcome) => {
    if (outcome !== "ECONNREFUSED") return done(outcome === "ECONNRESET" ? hangUp() : outcome);
    const error = new Error(`connect ECONNREFUSED ${address}:${port}`);
    done(Object.assign(error, { code: outcome, syscall: "connect", address, port }));
  });
}

export function hangUp(message = "socket hang up"): Error {
  return Object.assign(new Error(message), { code: "ECONNRESET" });
}

/** Returns what a client gets of a response to `method`. */
export function receiveResponse(response: HttpResponse, method: string, url: URL): Received {
  const content = bytesOf(response.body);
  // These may have the length of a body that is not sent.
  if (method === "HEAD" || [204, 304].includes(response.status))
    return { content, framing: "exact" };
  return receive(response.headers, content, `the response for ${url.pathname}`);
}

/** Returns Node's own object for a request or response. An incomplete one does not end. */
export function incomingMessage(
  socket: object,
  headers: HttpHeaders,
  { content, framing }: Received,
  fields: Partial<http.IncomingMessage>,
): http.IncomingMessage {
  const message = new (realHttp().IncomingMessage)(socket as never);
  const version = { httpVersion: "1.1", httpVersionMajor: 1, httpVersionMinor: 1 };
  const complete = framing !== "incomplete";
  Object.assign(message, version, fields, { complete, headers: { ...headers } });
  message.rawHeaders = linesOf(headers).flat();
  message.push(content);
  if (complete) message.push(null);
  return catchListenerErrors(message);
}

/**
 * Makes an error in a listener an uncaught exception of its server. Streams emit from Node's own
 * ticks, which an error must not escape: see ../ticks.ts.
 */
export function catchListenerErrors<T extends EventEmitter>(emitter: T): T {
  const { emit } = emitter;
  function catchingEmit(this: T, event: string | symbol, ...args: unknown[]): boolean {
    try {
      return emit.call(this, event, ...args);
    } catch (thrown) {
      const label = `the HTTP event '${String(event)}'`;
      currentSimulation()?.failAsync(thrown, label, "uncaughtException");
      return true;
    }
  }
  return Object.assign(emitter, { emit: catchingEmit });
}
