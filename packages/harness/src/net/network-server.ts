import { ImplementationError } from "../sim/errors.ts";
import { type HttpListener, type HttpRequest, httpMethod } from "../sim/host-network.ts";
import type { Incarnation } from "../sim/sim-event.ts";
import type { Method } from "./methods.ts";

// biome-ignore lint/suspicious/noExplicitAny: each handler declares its method's arguments.
export type Handlers = Readonly<Record<string, (args: any) => unknown>>;

/** The handlers of one incarnation of a server. A restarted server gets a new object. */
export class NetworkServer {
  readonly incarnation: Incarnation;
  readonly handlers: Handlers;
  /** Handlers of the service above Raft, such as `Get` for the method `KV.Get`. */
  readonly serviceHandlers: Handlers;
  /** Number of requests that were passed to a handler. */
  dispatched = 0;
  /** Whether the server is connected, so that late requests reach it. */
  isConnected = true;
  /** Handles the requests of `fetch` and `node:http`. */
  http: { readonly serve: HttpListener } | undefined = undefined;

  constructor(incarnation: Incarnation, handlers: Handlers, serviceHandlers: Handlers = {}) {
    this.incarnation = incarnation;
    this.handlers = handlers;
    this.serviceHandlers = serviceHandlers;
  }

  /**
   * Calls the handler of a request and returns the reply or a promise of it. Errors of the handler
   * pass through. Throws an ImplementationError if there is no handler. `from`: the sender of a
   * one-way message.
   */
  handle({ handlerName, isOfService, isInherited }: Method, args: unknown, from?: number): unknown {
    this.dispatched++;
    const handlers = isOfService ? this.serviceHandlers : this.handlers;
    // `handlers` may be an instance of a class, but toString and the like are not handlers.
    const handler =
      isInherited && !Object.hasOwn(handlers, handlerName) ? undefined : handlers[handlerName];
    if (typeof handler !== "function") {
      if (handlerName === httpMethod && this.http) return this.http.serve(args as HttpRequest);
      throw this.noSuchMethod(handlerName, handlers);
    }
    const result =
      from === undefined
        ? handler.call(handlers, args)
        : Reflect.apply(handler, handlers, [args, from]);
    return isThenable(result) ? Promise.resolve(result) : result;
  }

  private noSuchMethod(method: string, handlers: Handlers): ImplementationError {
    const known = Object.keys(handlers).join(", ") || "none";
    const problem = new TypeError(`no handler for the method '${method}' (handlers: ${known})`);
    return new ImplementationError(this.incarnation.server, "its RPC handlers", problem);
  }
}

/** Called before and after a server handles a message. Either call may crash the server. */
export interface DeliveryHooks {
  before(server: number, kind: "request" | "reply", method: string): void;
  after(server: number, kind: "request" | "reply", method: string): void;
}

/** The result of `Network.deliver` if the server has crashed. */
export const crashed = Symbol("crashed");

/** Reports whether a value is a native or third-party promise. */
function isThenable(value: unknown): value is PromiseLike<unknown> {
  return (
    value instanceof Promise ||
    (typeof value === "object" &&
      value !== null &&
      typeof (value as { then?: unknown }).then === "function")
  );
}
