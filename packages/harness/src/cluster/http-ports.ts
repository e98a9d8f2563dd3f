import type { ClientEnd, Network } from "../net/network.ts";
import { bindAsyncContext } from "../sim/async-context.ts";
import { callbackEvent } from "../sim/callback.ts";
import {
  type HostNetwork,
  type HttpListener,
  type HttpOutcome,
  type HttpRequest,
  type HttpResponse,
  httpMethod,
} from "../sim/host-network.ts";
import { eventKinds, type Incarnation } from "../sim/sim-event.ts";

/** The transit time of a request to the server itself, and of a refusal. */
const localDelayUs = 50;
/** Servers that start together all listen after this time. */
const startUpUs = 1000;

/** Connects the HTTP servers and clients of one incarnation to the simulated network. */
export class HttpPorts implements HostNetwork {
  readonly #network: Network;
  readonly #incarnation: Incarnation;
  readonly #ends: readonly ClientEnd[];
  readonly #listeners = new Map<number, HttpListener>();

  constructor(network: Network, incarnation: Incarnation, ends: readonly ClientEnd[]) {
    this.#network = network;
    this.#incarnation = incarnation;
    this.#ends = ends;
  }

  listen(host: string, port: number, listener: HttpListener): (() => void) | undefined {
    if (this.#listeners.has(port)) return undefined;
    this.#listeners.set(port, listener);
    const { alive, server } = this.#incarnation;
    if (alive) this.#network.addresses.add(server, host, port);
    return () => this.#listeners.delete(port);
  }

  /** Passes a request to the HTTP server on its port. */
  async serve(request: HttpRequest): Promise<HttpResponse | undefined> {
    return this.#listeners.get(request.port)?.(request);
  }

  request(host: string, request: HttpRequest, done: (outcome: HttpOutcome) => void): void {
    const { addresses, starting } = this.#network;
    const { server } = this.#incarnation;
    const send = this.#send.bind(this, host, request, bindAsyncContext(done));
    // The order in which a test starts its servers is no fault, so it must not lose a request.
    const isEarly =
      starting.has(server) && addresses.find(server, host, request.port) === undefined;
    if (isEarly) this.#after(startUpUs, send);
    else send();
  }

  #send(host: string, request: HttpRequest, done: (outcome: HttpOutcome) => void): void {
    const { alive, server } = this.#incarnation;
    if (!alive) return;
    const { addresses, simulation } = this.#network;
    const { method, port, url } = request;
    const to = addresses.find(server, host, port);
    const finish = (response: unknown) => done((response as HttpResponse) ?? "ECONNRESET");
    if (to !== undefined && to !== server) {
      addresses.reached.add(to);
      this.#network.call(this.#ends[to]!, this.#incarnation, httpMethod, request, finish);
    } else if (to === server && this.#listeners.has(port)) {
      const reply = (response: unknown) => this.#after(localDelayUs, () => finish(response));
      this.#after(localDelayUs, () => void this.serve(request).then(reply));
    } else {
      addresses.noteRefused(server, host, port);
      const line = `${method} ${host}:${port}${url} is refused: no server has that address`;
      simulation.trace.logged("WARN", server, line);
      this.#after(localDelayUs, () => done("ECONNREFUSED"));
    }
  }

  #after(delayUs: number, action: () => void): void {
    if (!this.#incarnation.alive) return;
    const event = callbackEvent(eventKinds.serverTimer, this.#incarnation, "local HTTP", action);
    this.#network.simulation.scheduleFromRealNow(event, delayUs);
  }
}
