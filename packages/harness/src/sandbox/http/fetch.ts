import { Buffer } from "node:buffer";
import type { HostNetwork, HttpHeaders, HttpResponse } from "../../sim/host-network.ts";
import { parseError, receive } from "./content-length.ts";
import {
  currentNetwork,
  headersOf,
  linesOf,
  type Outgoing,
  receiveResponse,
  send,
} from "./exchange.ts";
import { fetchBody } from "./fetch-body.ts";

const redirects = [301, 302, 303, 307, 308];
const maxRedirects = 20;
const withoutBody = [204, 205, 304];

/** The simulated `fetch`. It takes and returns Node's own Request and Response. */
export function fetch(input: string | URL | Request, init?: RequestInit): Promise<Response> {
  return fetchOver(currentNetwork("fetch", fetch), input, init ?? {});
}

async function fetchOver(network: HostNetwork, input: string | URL | Request, init: RequestInit) {
  const signal = init.signal ?? (input instanceof Request ? input.signal : undefined);
  // Text needs no stream, which is slow. A Request would follow the signal with a finalizer.
  const text = typeof init.body === "string" ? init.body : undefined;
  const request = new Request(input, { ...init, signal: null, ...(text && { body: null }) });
  if (text && /^(GET|HEAD)$/.test(request.method))
    throw new TypeError("Request with GET/HEAD method cannot have body.");
  const content = text ?? (request.body ? Buffer.from(await request.arrayBuffer()) : "");
  const type = text && { "content-type": "text/plain;charset=UTF-8" };
  const headers: Record<string, string | string[]> = { ...type, ...headersOf(request.headers) };
  if (Number(headers["content-length"] ?? 0) !== 0 && content.length === 0)
    delete headers["content-length"];
  const refusal = refusalOfLength(headers, content, request.url, signal);
  if (refusal !== undefined) return refusal;
  let outgoing: Outgoing = { method: request.method, url: new URL(request.url), headers, content };
  for (let count = 0; count <= maxRedirects; count++) {
    const response = await exchange(network, outgoing, signal);
    const location = redirects.includes(response.status) && response.headers.location;
    if (!location || request.redirect === "manual")
      return responseOf(response, outgoing, count > 0, signal);
    if (request.redirect === "error") throw failure(new Error("unexpected redirect"));
    outgoing = redirected(outgoing, response.status, String(location));
  }
  throw failure(new Error("redirect count exceeded"));
}

/** Node sends no request with a wrong Content-Length. If it is too small, `fetch` hangs. */
function refusalOfLength(
  headers: HttpHeaders,
  content: Buffer | string,
  url: string,
  signal: AbortSignal | undefined,
): Promise<never> | undefined {
  if (headers["content-length"] === undefined) return undefined;
  const { framing } = receive(headers, Buffer.from(content), `the request for ${url}`);
  if (framing === "exact") return undefined;
  const [code, message] =
    framing === "invalid"
      ? ["UND_ERR_INVALID_ARG", "invalid content-length header"]
      : [
          "UND_ERR_REQ_CONTENT_LENGTH_MISMATCH",
          "Request body length does not match content-length header",
        ];
  return new Promise((_, reject) => {
    signal?.throwIfAborted();
    if (framing !== "excess") throw failure(Object.assign(new Error(message), { code }));
    signal?.addEventListener("abort", () => reject(signal.reason));
  });
}

function redirected(outgoing: Outgoing, status: number, location: string): Outgoing {
  const url = new URL(location, outgoing.url);
  const becomesGet = status === 303 || (status < 303 && outgoing.method === "POST");
  if (!becomesGet) return { ...outgoing, url };
  const kept = linesOf(outgoing.headers).filter(([name]) => !name.startsWith("content-"));
  return { method: "GET", url, headers: headersOf(kept), content: "" };
}

function exchange(network: HostNetwork, outgoing: Outgoing, signal: AbortSignal | undefined) {
  return new Promise<HttpResponse>((resolve, reject) => {
    signal?.throwIfAborted();
    if (!/^https?:$/.test(outgoing.url.protocol))
      throw failure(new Error(`unknown scheme: ${outgoing.url} must begin with http://`));
    const abort = () => reject(signal!.reason);
    signal?.addEventListener("abort", abort);
    send(network, outgoing, (outcome) => {
      signal?.removeEventListener("abort", abort);
      if (outcome instanceof Error) reject(failure(outcome));
      else resolve(outcome);
    });
  });
}

function responseOf(
  response: HttpResponse,
  { method, url }: Outgoing,
  isRedirected: boolean,
  signal: AbortSignal | undefined,
): Response {
  const { status, statusText, headers } = response;
  const received = receiveResponse(response, method, url);
  if (received.framing === "invalid") throw failure(parseError("HPE_INVALID_CONTENT_LENGTH"));
  const content = withoutBody.includes(status) ? null : fetchBody(headers, received, signal);
  const result = new Response(content, { status, statusText, headers: linesOf(headers) });
  return Object.defineProperties(result, {
    url: { value: url.href },
    redirected: { value: isRedirected },
  });
}

function failure(cause: Error): TypeError {
  return new TypeError("fetch failed", { cause });
}
