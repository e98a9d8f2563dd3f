import { Buffer } from "node:buffer";
import type { HostNetwork, HttpResponse } from "../../sim/host-network.ts";
import { bytesOf, currentNetwork, headersOf, linesOf, type Outgoing, send } from "./exchange.ts";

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
  const headers = { ...type, ...headersOf(request.headers) };
  let outgoing: Outgoing = { method: request.method, url: new URL(request.url), headers, content };
  for (let count = 0; count <= maxRedirects; count++) {
    const response = await exchange(network, outgoing, signal);
    const location = redirects.includes(response.status) && response.headers.location;
    if (!location || request.redirect === "manual")
      return responseOf(response, outgoing, count > 0);
    if (request.redirect === "error") throw failure(new Error("unexpected redirect"));
    outgoing = redirected(outgoing, response.status, String(location));
  }
  throw failure(new Error("redirect count exceeded"));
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

function responseOf(response: HttpResponse, { url }: Outgoing, isRedirected: boolean): Response {
  const { status, statusText, headers, body } = response;
  const content = withoutBody.includes(status) ? null : bytesOf(body);
  const result = new Response(content, { status, statusText, headers: linesOf(headers) });
  return Object.defineProperties(result, {
    url: { value: url.href },
    redirected: { value: isRedirected },
  });
}

function failure(cause: Error): TypeError {
  return new TypeError("fetch failed", { cause });
}
