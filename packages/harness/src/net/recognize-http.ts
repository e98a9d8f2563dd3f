import type { RaftRequest } from "@raft-stress/raft/api";
import type { HttpRequest, HttpResponse } from "../sim/host-network.ts";
import { meaningOf, type Recognized, recognize, recognizeResult } from "./recognize.ts";

/** Reads the body of a request. The end of the path names the RPC, or else the body does. */
export function recognizeHttpRequest({ url, body }: HttpRequest): Recognized {
  const type = url.split("?")[0]!.split("/").findLast(Boolean) ?? "";
  return recognize(meaningOf(type) ? { type, body } : body, "");
}

/**
 * Reads the body of a response. Some Rafts send each reply as a request of its own
 * (`hasSeparateReplies`), so their responses only confirm the receipt.
 */
export function recognizeHttpResponse(
  { status, body }: HttpResponse,
  request: RaftRequest,
  hasSeparateReplies: boolean,
): Recognized {
  const reply = recognizeResult(body, request);
  if (typeof reply === "object") return reply;
  if (status >= 300) return `status is ${status}, and whose ${reply}`;
  return hasSeparateReplies || status === 202 || status === 204 ? { type: "Other" } : reply;
}
