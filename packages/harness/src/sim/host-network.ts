/** The RPC method of the simulated network that carries HTTP requests. */
export const httpMethod = "HTTP";

/** By lower-case name. Only `set-cookie` has several values. */
export type HttpHeaders = Readonly<Record<string, string | string[]>>;

/** A JSON object is parsed, so that the checks can read it. Other content is text or bytes. */
export type HttpBody = object | string | Uint8Array;

/** A complete request. `url` is its path and query. */
export interface HttpRequest {
  readonly method: string;
  readonly url: string;
  readonly port: number;
  readonly headers: HttpHeaders;
  readonly body: HttpBody;
}

/** A complete response. */
export interface HttpResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: HttpHeaders;
  readonly body: HttpBody;
}

/** A response, or the code of the error that the client gets instead. */
export type HttpOutcome = HttpResponse | "ECONNREFUSED" | "ECONNRESET";

/** Resolves to undefined if the server closes the connection without a response. */
export type HttpListener = (request: HttpRequest) => Promise<HttpResponse | undefined>;

/** What the simulated `node:http` and `fetch` need from one incarnation of a server. */
export interface HostNetwork {
  /** Returns a function that stops listening, or undefined if the port is in use. */
  listen(host: string, port: number, listener: HttpListener): (() => void) | undefined;
  /** `done` is called in a later event, and never after a crash. */
  request(host: string, request: HttpRequest, done: (outcome: HttpOutcome) => void): void;
}
