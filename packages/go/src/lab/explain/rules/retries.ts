// Finds the request to a service that has not succeeded at the end of a run.
import type { Note } from "../../notes/notes.ts";
import { type Clues, from, isStatus, keysIn, near, skipping, together } from "../slice/clues.ts";
import { lately } from "../slice/state.ts";
import { frameOf, idOf, isOfLeader, methodOf, type Story } from "../slice/story.ts";
import { addTo, contentOf, counted, isEqual, listed, seconds } from "../slice/values.ts";
import { begins } from "../slice/weights.ts";
import { messageText } from "../words/steps.ts";
import { type Attempt, operationText, type Requests } from "./operations.ts";

/** Requests are also repeated for a while during an election. */
const leastMs = 900;
/** The network ends a lost call within this time. */
const mostCallMs = 7000;

export function unfinished(story: Story, { operations, attempts }: Requests): Clues {
  // A server sends a request of its own again because it was refused, whatever the reply says.
  const ofOperations = new Set(operations.flatMap((each) => each.attempts));
  const repeated = new Map<string, Attempt[]>();
  for (const attempt of attempts.filter((each) => !ofOperations.has(each))) {
    const { server, method, message } = attempt.rpc.call;
    addTo(repeated, `${idOf(server)} ${method} ${contentOf(message)}`, attempt);
  }
  const textOf = ([first]: readonly Attempt[]) =>
    `${methodOf(first!.rpc)} ${messageText(first!.rpc.call.message, [])}`;
  const isGoingOn = (all: readonly Attempt[]) =>
    all.length >= 10 && all.at(-1)!.rpc.call.atMs > story.endMs - leastMs;
  // A clerk that waits for a server that waits is the less telling one.
  const [found] = [
    ...[...repeated.values()].filter(isGoingOn).map((all) => ({ all, text: textOf(all) })),
    ...operations
      .filter(({ end }) => !end)
      .map((each) => ({ all: each.attempts, text: operationText(each) })),
  ]
    .filter(({ all }) => all[0] && (story.isCut || all[0].rpc.call.atMs <= story.endMs - leastMs))
    .filter(({ all }) => isAlive(story, all.at(-1)!.rpc.call));
  if (found === undefined) return {};
  const { all, text } = found;
  const last = all.at(-1)!.rpc;
  const isWaiting = all.length === 1 || (!last.return && last.call.atMs < story.endMs - mostCallMs);
  const { call } = isWaiting ? last : all[0]!.rpc;
  const replies = new Map<string, unknown[]>();
  for (const { rpc } of all.filter(({ rpc }) => rpc.return))
    addTo(replies, rpc.return!.hasReply ? messageText(rpc.return!.message, []) : "no reply", rpc);
  const results = [...replies]
    .toSorted((a, b) => b[1].length - a[1].length)
    .map(([reply, { length }]) => `${counted(length, "time")} ${reply}`);
  const time = `${seconds(story.endMs - call.atMs)}${story.isCut ? " or more" : ""}`;
  const servers = new Set(all.map(({ rpc }) => rpc.handle && story.name(rpc.handle.server)));
  const [only] = servers.size === 1 && story.all("start").length > 0 ? servers : [];
  const name = story.name(call.server);
  const where = only ? `, always at ${only},` : "";
  const fact = !isWaiting
    ? `${name} has repeated ${text}${where} for ${time}: ${listed(results)}`
    : `${name} has waited for ${text} for ${time}`;
  return together(fact, atServer(story, all));
}

/** The requests of a server end with it. */
const isAlive = (story: Story, { server, position }: Note) =>
  !server || (story.last(server, "boot")?.position ?? -1) < position;

/** Goes back from the answer of the server that has lately got furthest with the request. */
function atServer(story: Story, all: readonly Attempt[]): Clues {
  const recent = all.filter(({ rpc }) => rpc.handle).slice(-15);
  const leads = ({ rpc }: Attempt) => lately(story, rpc.handle!).some(isOfLeader);
  const open = recent.findLast(
    ({ rpc }) => !rpc.answer && rpc.handle!.atMs < story.endMs - leastMs,
  );
  const answered = recent.filter(({ rpc }) => rpc.answer);
  const best =
    open ?? answered.findLast(({ start }) => start) ?? answered.findLast(leads) ?? answered.at(-1);
  if (best === undefined) return near(all.slice(-1).map(({ rpc }) => rpc.call));
  const { rpc, start, applied } = best;
  const own = story.ofGoroutine(rpc.handle!);
  const reached = `${story.name(rpc.handle!.server)} got this far with the request`;
  const end = rpc.answer
    ? from(rpc.answer, keysIn(rpc.answer.message, isStatus))
    : from(own.findLast(frameOf), [], 0, reached);
  const returned = rpc.return && story.wayFrom(rpc.return).find(({ kind }) => kind === "test");
  const refused = together(end, returned && near([returned], begins.remote));
  if (start === undefined) return refused;
  const name = story.name(start.server);
  if (applied === undefined) {
    const last = story.of(start.server).at(-1)!;
    const facts = [
      `${name} got index ${start.index} for it from Start, but has not received that index`,
    ];
    // A handler that still waits may have missed that its server no longer leads.
    const handler = rpc.answer ? near([rpc.answer], begins.remote) : end;
    return together({ facts }, handler, skipping(story, lately(story, last), ["apply()"]));
  }
  const which = isEqual(applied.message.Command, start.message) ? "it" : "another command";
  const after = seconds(Math.max(0, applied.atMs - start.atMs));
  const text = `${name} received ${which} at index ${start.index}, ${after} after Start`;
  const decisions = story
    .wayFrom(applied)
    .filter((note) => note.kind === "test" && !/state|snapshot|kill/i.test(note.text));
  return together(
    { shown: [{ note: applied, text }] },
    refused,
    near(decisions.slice(-3).toReversed(), begins.related),
  );
}
