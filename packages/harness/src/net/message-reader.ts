import { inspect } from "node:util";
import { isReply } from "@raft-stress/checks/invariants";
import type { Raft, RaftMessage, RaftRequest } from "@raft-stress/raft/api";
import type { UnreadableMessage } from "@raft-stress/results";
import { showValue } from "@raft-stress/timeline/trace-packet";
import { ImplementationError } from "../sim/errors.ts";
import { type HttpRequest, type HttpResponse, httpMethod } from "../sim/host-network.ts";
import type { Simulation } from "../sim/simulation.ts";
import { buildMessage, wideInteger } from "./raft-message.ts";
import { meaningOf, type Recognized, recognize, recognizeResult } from "./recognize.ts";
import { recognizeHttpRequest, recognizeHttpResponse } from "./recognize-http.ts";

/** One characteristic field of each RPC in the paper, in both capitalizations. */
const paperFields: Readonly<Record<string, readonly [string, string]>> = {
  requestvote: ["lastLogIndex", "LastLogIndex"],
  appendentries: ["prevLogIndex", "PrevLogIndex"],
  installsnapshot: ["lastIncludedIndex", "LastIncludedIndex"],
};

/** Translates the messages of a Raft into `RaftMessage`s. */
export class MessageReader {
  private readonly simulation: Simulation;
  private raft: Raft | undefined = undefined;
  /** The name of the Raft's handler, if it has only one. */
  private onlyMethod: string | undefined = undefined;
  /** Undefined until the first RequestVote, and false after the first entries. */
  private votesCountFromZero: boolean | undefined = undefined;
  /** Whether a reply was sent as an HTTP request of its own. */
  private hasSeparateReplies = false;
  private readonly waiting: (() => void)[] = [];
  /** The first message with each problem, so that a harmless one cannot hide a missing field. */
  readonly unreadable: UnreadableMessage[] = [];

  constructor(simulation: Simulation) {
    this.simulation = simulation;
  }

  /** All servers run the same code, so any of them can translate. */
  booted(raft: Raft): void {
    this.raft = raft;
    const methods = Object.keys(raft.handlers ?? {});
    this.onlyMethod = methods.length === 1 ? methods[0] : undefined;
    for (const send of this.waiting.splice(0)) send();
  }

  /** Until the first MakeRaft has returned, its handlers and its translation are unknown. */
  get isReady(): boolean {
    return this.raft !== undefined;
  }

  whenReady(send: () => void): void {
    this.waiting.push(send);
  }

  get hasOwnTranslation(): boolean {
    return typeof this.raft?.toRaftMessage === "function";
  }

  /**
   * Reports whether a method is an RPC exactly as in the paper, judging by its first request. The
   * checks read those directly, which is several times faster.
   */
  isPaperRpc(method: string, args: unknown): boolean {
    const names = paperFields[method.slice(method.lastIndexOf(".") + 1).toLowerCase()];
    if (!Array.isArray(names) || this.hasOwnTranslation) return false;
    const handlesReplies = Object.keys(this.raft?.handlers ?? {}).some(
      (name) => meaningOf(name)?.isReply,
    );
    if (handlesReplies) return false;
    const fields = Object(args) as Record<string, unknown>;
    if (typeof (fields.term ?? fields.Term) !== "number") return false;
    // A schema may give 32 bits to terms and 64 to indexes.
    const isWide = (name: string) =>
      /index|commit/i.test(name) && wideInteger(fields[name]) !== undefined;
    if (Object.keys(fields).some(isWide)) return false;
    // The first AppendEntries may be a heartbeat without a log position.
    const hasPosition = names.some((name) => typeof fields[name] === "number");
    return hasPosition || typeof recognize(args, method) !== "object";
  }

  /**
   * Returns undefined if the value is unreadable. If the value is a handler's result, `request` is
   * the request that it handled.
   */
  read(
    sender: number,
    value: unknown,
    method: string,
    request?: RaftRequest,
  ): RaftMessage | undefined {
    const translated = this.hasOwnTranslation ? this.translate(sender, value, method) : undefined;
    const read = translated ?? this.recognize(value, method, request);
    if (typeof read === "object") {
      if (method === httpMethod && !request && isReply(read)) this.hasSeparateReplies = true;
      if (this.hasOwnTranslation) this.checkNumbering(sender, read, translated !== undefined);
      return read;
    }
    this.noteUnreadable(read ?? "", method, value);
    return undefined;
  }

  private recognize(value: unknown, method: string, request?: RaftRequest): Recognized {
    if (method === httpMethod)
      return request
        ? recognizeHttpResponse(value as HttpResponse, request, this.hasSeparateReplies)
        : recognizeHttpRequest(value as HttpRequest);
    if (request) return recognizeResult(value, request);
    return recognize(value, method, method === this.onlyMethod);
  }

  private noteUnreadable(problem: string, method: string, value: unknown): void {
    if (this.unreadable.some((known) => known.problem === problem)) return;
    const suffix = problem && `, whose ${problem}`;
    this.unreadable.push({ problem, text: `${method} ${showValue(method, value)}${suffix}` });
  }

  /** The checks add 1 to the indexes of all messages, if the first RequestVote counts from 0. */
  private checkNumbering(sender: number, message: RaftMessage, isTranslated: boolean): void {
    if (message.type === "RequestVote")
      this.votesCountFromZero ??= !isTranslated && message.lastLogIndex < 0;
    if (message.type !== "AppendEntries" || message.entries.length === 0) return;
    const countsFromOne = isTranslated && message.prevLogIndex === 0 && message.prevLogTerm <= 0;
    if (countsFromOne && this.votesCountFromZero) {
      const problem =
        "counts log indexes from 1 in toRaftMessage(), but from 0 in the RequestVote that it " +
        "does not translate: return the indexes as they are in your messages";
      this.simulation.fail(new ImplementationError(sender, "toRaftMessage()", undefined, problem));
    }
    this.votesCountFromZero = false;
  }

  /** Fails the run instead of throwing, because a transport may swallow errors from its sends. */
  private translate(sender: number, value: unknown, method: string): RaftMessage | undefined {
    const label = "toRaftMessage()";
    try {
      const result = this.raft!.toRaftMessage!(value, method);
      if (result === undefined) return undefined;
      const fields = Object(result) as Record<string, unknown>;
      const message = buildMessage(fields.type, (name) => fields[name]);
      if (typeof message !== "string") return message;
      const shown = inspect(result, { breakLength: Infinity, maxArrayLength: 2, compact: true });
      const problem = `returned ${shown} from ${label}, but ${message}`;
      this.simulation.fail(new ImplementationError(sender, label, undefined, problem));
    } catch (thrown) {
      this.simulation.fail(ImplementationError.of(sender, label, thrown));
    }
    return undefined;
  }
}
