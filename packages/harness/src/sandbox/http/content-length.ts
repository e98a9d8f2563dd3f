// Compares a message's Content-Length with its body, as the parser of a real receiver would.
import type { Buffer } from "node:buffer";
import { currentHost, currentSimulation } from "../../sim/current-run.ts";
import type { HttpHeaders } from "../../sim/host-network.ts";

/** What the receiver of a message gets. */
export interface Received {
  readonly content: Buffer;
  /**
   * `incomplete`: the receiver waits for more bytes. `excess`: it takes the bytes after `content`
   * for another message. `invalid`: the header is no number.
   */
  readonly framing: "exact" | "incomplete" | "excess" | "invalid";
}

/** A server closes an idle connection after this time, which ends an incomplete response. */
export const keepAliveMs = 6000;

/** `subject` names the message for the log, as in `the request for /vote`. */
export function receive(headers: HttpHeaders, content: Buffer, subject: string): Received {
  const declared = headers["content-length"]?.toString().trim();
  if (declared === undefined) return { content, framing: "exact" };
  const length = /^\d+$/.test(declared) ? Number(declared) : undefined;
  if (length === content.length) return { content, framing: "exact" };
  const counted = content.subarray(0, length);
  // The parser skips empty lines between messages.
  if (length! < content.length && /^[\r\n]+$/.test(content.toString("latin1", length)))
    return { content: counted, framing: "exact" };
  noteWrongLength(`${subject} has Content-Length ${declared}, but ${content.length} bytes`);
  if (length === undefined) return { content, framing: "invalid" };
  return { content: counted, framing: length > content.length ? "incomplete" : "excess" };
}

function noteWrongLength(problem: string): void {
  const [simulation, host] = [currentSimulation(), currentHost()];
  if (simulation === undefined || host === undefined) return;
  simulation.trace.logged("WARN", host.incarnation.server, problem);
  simulation.findings.wrongLength ??= `${problem}: count them with Buffer.byteLength()`;
}

/** Returns the error of a client's parser. */
export function parseError(code: "HPE_INVALID_CONTENT_LENGTH" | "HPE_INVALID_CONSTANT"): Error {
  const reason =
    code === "HPE_INVALID_CONSTANT" ? "Expected HTTP/" : "Invalid character in Content-Length";
  return Object.assign(new Error(`Parse Error: ${reason}`), { code, reason });
}
