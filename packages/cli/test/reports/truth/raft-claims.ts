// Checks the sentences of packages/harness/src/explain. Most consist of clauses about one server:
// "S1 sent ..., although it had ...". Go labs use these sentences too.

import { symptomOf } from "@raft-stress/results";
import { flat } from "../../../../results/test/flat-failure.ts";
import type { Claim, Context } from "./check.ts";
import { clusterCounts, counts, period, traffic, wasSilent } from "./raft-counts.ts";
import { events, states } from "./raft-events.ts";
import { type At, evaluate, isAbout, isRpc, number, type Packet, RaftRun } from "./raft-run.ts";

const predicates = [...events, ...counts, ...states];
const link = /, (?:although|and|while|([\d.]+ m?s|right) after) (?=it |S\d)/;

const runs = new WeakMap<object, RaftRun>();

function atFailure({ trace, failure }: Context): At {
  if (!runs.has(trace)) runs.set(trace, new RaftRun(trace));
  const run = runs.get(trace)!;
  return { run, server: -1, event: failure.context.event ?? run.entries.at(-1)!.event };
}

function leadsAtEnd({ run, server }: At): boolean {
  const last = run.all("request", server).at(-1);
  return (
    (run.stateAfter(server, Infinity)?.role ?? (!isRpc(last, "RequestVote") && "leader")) ===
    "leader"
  );
}

function sentenceHolds(text: string, main: At): boolean {
  const parts = text.split(link);
  const timeOf = (event: number) =>
    main.run.entries.find((it) => it.event === event)?.atMs ?? Number.NaN;
  return parts.every((clause, i) => {
    if (i % 2 === 1) return true;
    const [, server = main.server, title, predicate, event = main.event] =
      /^(?:it|S(\d+))(, the leader,)? (.*?)(?: \(#(\d+)\))?$/.exec(clause)!;
    const [at, time] = [{ ...main, server: +server, event: +event }, parts[i - 1]];
    const [, earlier] = /^had (.+) \(#\d+\)$/.exec(clause.slice(clause.indexOf(" ") + 1)) ?? [];
    // The state in which a request was sent is the one at the end of its event.
    const isOfSender =
      i > 0 && /^S\d+ sent /.test(text) && evaluate(states, predicate!, at) !== undefined;
    return (
      evaluate(
        predicates,
        earlier ?? predicate!,
        isOfSender ? { ...at, event: at.event + 1 } : at,
      ) &&
      (!earlier || at.event <= main.event) &&
      (!title || leadsAtEnd(at)) &&
      (!time ||
        (at.event <= main.event &&
          isAbout(time.replace("right", "0 ms"), timeOf(main.event) - timeOf(at.event))))
    );
  });
}

const rejection = /S(\d+) rejects AppendEntries from S(\d+), the leader/.source;
const rejections = `(${rejection}: (\\d+) times ${period})`;

/** Checks a sentence that counts refusals, and then says how their leader has reacted. */
function ofRefusals(
  [text, server, leader, count, , subject]: readonly string[],
  context: Context,
  holds: (indices: number[], refusals: Packet[], at: At) => boolean,
) {
  const at = { ...atFailure(context), server: +server! };
  const refusals = traffic(at, "refused", "AppendEntries", leader).slice(-count!);
  const indices = refusals.map((it) => number(at.run.requestOf(it), "prevLogIndex"));
  return subject === leader && sentenceHolds(text!, at) && holds(indices, refusals, at);
}

const anyOf = (all: typeof predicates) => all.map(([{ source }]) => source).join("|");

export const raftClaims: readonly Claim[] = [
  [
    RegExp(
      "S(\\d+), the leader of term (\\d+), sent nothing to S(\\d+) for ([\\d.]+ m?s)" +
        "(?:, while it had no reply to its (\\w+) to S(\\d+))?",
    ),
    ([server, ...rest], context) => wasSilent({ ...atFailure(context), server: +server! }, rest),
  ],
  [
    /S(\d+) logged: (.+)/,
    ([server, text], { own, step }) =>
      step?.server === +server! &&
      own.some((it) => text!.split(" … ").every((part) => it.text.includes(part))),
  ],
  [
    RegExp(
      `${rejections}, and S(\\d+) lowers prevLogIndex by only 1 at a time, ` +
        "from (\\d+) to (\\d+)",
    ),
    (groups, context) => {
      const [first, last] = groups.slice(-2).map(Number) as [number, number];
      return ofRefusals(
        groups,
        context,
        (all) => all[0] === first && all.at(-1) === last && new Set(all).size === first - last + 1,
      );
    },
  ],
  [
    RegExp(`${rejections}, and S(\\d+) does not retry below prevLogIndex (\\d+)`),
    (groups, context) =>
      ofRefusals(groups, context, (indices, refusals, at) => {
        const [leader, index] = groups.slice(-2).map(Number) as [number, number];
        const same = refusals.slice(indices.findLastIndex((it) => it !== index) + 1);
        const replies = new Map(at.run.all("reply", leader).map((it) => [it.detail.call, it]));
        const [told] = same.flatMap((it) => replies.get(it.detail.call) ?? []);
        const sent = traffic({ ...at, server: leader }, "sent", "AppendEntries", `${at.server}`);
        const retries = sent.filter((it) => told && it.atMs > told.atMs);
        return retries.length > 0 && retries.every((it) => number(it, "prevLogIndex") >= index);
      }),
  ],
  [
    RegExp(`(S(\\d+)(?:, the leader,)? (?:${anyOf(predicates)})(?:${link.source}.+)?)`),
    ([text, server], context) => {
      const at = { ...atFailure(context), server: +server! };
      if (context.step)
        return (
          context.step.server === at.server &&
          sentenceHolds(text!, { ...at, event: context.step.event })
        );
      if (evaluate(events, text!.split(link)[0]!.replace(/^S\d+ /, ""), at) === undefined)
        return sentenceHolds(text!, at);
      // A fact does not give the number of its event, which is usually that of a step.
      const all = [...context.failure.findings.explanation!.steps, ...at.run.entries.toReversed()];
      const own = all.filter((it) => it.server === at.server).map(({ event }) => event);
      return [...new Set(own)].some((event) => sentenceHolds(text!, { ...at, event }));
    },
  ],
  [
    RegExp(`(${anyOf([...clusterCounts])})`),
    ([text], context) => evaluate(clusterCounts, text!, atFailure(context))!,
  ],
  [
    /this happened when S(\d+) (.+)/,
    ([server, text], context) =>
      !!evaluate(events, text!, { ...atFailure(context), server: +server! }),
  ],
  [
    /a RequestVote counts as the vote of its sender for itself/,
    (_, context) =>
      atFailure(context)
        .run.all("request", context.failure.context.server)
        .some(
          (it) =>
            isRpc(it, "RequestVote") && number(it, "term") === symptomOf(context.failure)?.term,
        ),
  ],
  // The recording cannot show the result of another run, but it must have the omitted step.
  [
    /a replay without (?:(.+) \(#(\d+)\)|this (restart|call) .*S(\d)) had no failure up to (.+) s/,
    ([message, event, kind, server, seconds], context) => {
      const { atMs, explanation } = flat(context.failure);
      const cause = explanation!.steps.find(({ isCause }) => isCause);
      if (!cause || cause.atMs >= atMs! || (atMs! / 1000).toFixed(3) !== seconds) return false;
      const at = { ...atFailure(context), server: cause.server!, event: +(event || cause.event) };
      if (kind)
        return (
          at.server === +server! &&
          !!evaluate(events, kind === "call" ? "accepted a command" : "restarted", at)
        );
      return cause.text.startsWith(message!.replace("'s", " sent"))
        ? cause.event === at.event
        : !!evaluate(events, `received ${message}`, at);
    },
  ],
];
