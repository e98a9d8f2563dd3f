// The members of Node's modules that the simulated HTTP replaces.
import { EventEmitter } from "node:events";
import { refuseCall } from "../forbidden.ts";
import { nextTick } from "../ticks.ts";
import { ClientRequest, requestOptions } from "./client.ts";
import { currentNetwork, realHttp } from "./exchange.ts";
import { Server } from "./server.ts";

/** There are no connections to keep, so only an agent's `timeout` has an effect. */
class Agent extends EventEmitter {
  readonly options: object;

  constructor(options: object = {}) {
    super();
    this.options = options;
  }

  destroy(): void {}
}

/** Returns the members of `node:http` or `node:https`. Nothing is encrypted. */
export function httpMembers(name: "http" | "https"): object {
  function request(...args: unknown[]): ClientRequest {
    const network = currentNetwork(`${name}.request`, request);
    const options = requestOptions(args);
    const req = new ClientRequest(network, {
      ...options,
      protocol: options.protocol ?? `${name}:`,
    });
    const onResponse = args.at(-1);
    return typeof onResponse === "function" ? req.once("response", onResponse as () => void) : req;
  }
  const common = {
    request,
    get: (...args: unknown[]) => request(...args).end(),
    createServer: (...args: unknown[]) => new Server(...args),
    Server,
    Agent,
    globalAgent: new Agent(),
  };
  if (name === "https") return common;
  const { IncomingMessage, OutgoingMessage, ServerResponse } = realHttp();
  const { validateHeaderName, validateHeaderValue } = realHttp();
  const messages = { IncomingMessage, OutgoingMessage, ServerResponse };
  return { ...common, ...messages, validateHeaderName, validateHeaderValue };
}

/** `dns.lookup`, only for localhost, which Fastify looks up when it listens. */
export function lookup(host: unknown, ...args: unknown[]): void {
  if (host !== "localhost") refuseCall("dns.lookup", lookup);
  const [address, family] = ["127.0.0.1", 4];
  const result = Object(args[0]).all ? [[{ address, family }]] : [address, family];
  nextTick(args.at(-1), null, ...result);
}
