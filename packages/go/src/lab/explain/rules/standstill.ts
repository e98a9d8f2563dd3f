// Finds where a cluster stands still, or sends too much.
import type { Explanation } from "@raft-stress/harness/explain";
import { lineOf } from "../../../verdict/frames.ts";
import { type Key, partsOf } from "../../notes/code.ts";
import type { Note } from "../../notes/notes.ts";
import type { Clues, Evidence } from "../slice/clues.ts";
import { from, isStatus, keysIn, near, skipping, together } from "../slice/clues.ts";
import { isLasting, keysOf, lately, skipsAmong } from "../slice/state.ts";
import type { Rpc, Story } from "../slice/story.ts";
import {
  frameOf,
  framesOf,
  isInGroup,
  isOfLeader,
  isOfRaft,
  isSame,
  methodOf,
} from "../slice/story.ts";
import { addTo, fieldsOf, lastIndexOf, listed, seconds } from "../slice/values.ts";
import { begins } from "../slice/weights.ts";
import { aboutLogs, labelOf, ofDelivery } from "./raft.ts";

type Part = NonNullable<Explanation["stalled"]>["part"];

/** The names that labs give to the state of Figure 2. */
const stateNames: Readonly<Record<Part, RegExp>> = {
  currentTerm: /^(?:cur\w*)?term$/i,
  votedFor: /^vote\w*for$/i,
  role: /^(?:cur\w*|server|node|raft)?(?:role|state|status|identity)$|^isleader$/i,
  commitIndex: /^commit/i,
  lastApplied: /applied/i,
  nextIndex: /^next/i,
  log: /^(?:logs?|\w*entries)$/i,
};

/** Finds the conditions that keep a field of a server as it is, and its last assignment. */
export function stalled(evidence: Evidence): Clues {
  const { story, failure } = evidence;
  const { server, part, peer } = failure.explanation?.stalled ?? {};
  const last = story.of(labelOf(evidence, server) ?? null).at(-1);
  if (part === undefined || !last?.server) return {};
  const isWanted = (key: Key) =>
    stateNames[part].test(partsOf(key)[1] ?? "") || (part === "lastApplied" && key === "apply()");
  // A server must start an election by itself: what it does for messages is beside the point.
  const isIdle = part === "currentTerm";
  const isRelevant = (note: Note) => {
    const occasion = story.occasionOf(note);
    if (peer === undefined) return !(isIdle && occasion);
    return story.rpcOf(occasion)?.answer?.server?.[2] === peer;
  };
  const tests = lately(story, last).filter((note) => note.kind === "test" && isRelevant(note));
  const [skip, ...others] = skipsAmong(story, tests, isWanted);
  if (isIdle && skip) return from(skip, [], begins.related);
  const isWrite = (note: Note) =>
    isLasting(note) &&
    keysOf(story, note).some(isWanted) &&
    (peer === undefined || note.indices[0] === peer);
  const write = near(story.of(last.server).filter(isWrite).slice(-1), begins.close / 2);
  const values = peer === undefined ? [] : [peer];
  return together(from(skip), near(others.slice(0, 2), begins.related), write, { values });
}

/** An election can begin after so long without a heartbeat. */
const silenceMs = 250;

/** Finds where a leader waited before one of the steps, instead of sending its next heartbeat. */
export function silence(story: Story, steps: readonly Note[]): Clues {
  const campaign = steps.findLast((note) => note.kind === "call" && /vote/i.test(note.method));
  if (!campaign?.server) return {};
  const isEarlier = (it: Note) => it.position < campaign.position && isInGroup(it, campaign.server);
  const last = story.all("call").findLast((it) => isEarlier(it) && isOfLeader(it));
  if (last === undefined || campaign.atMs - last.atMs < silenceMs) return {};
  const go = [...story.before(last)].find(({ goroutine }) => goroutine !== last.goroutine) ?? last;
  const wait = story.ofGoroutine(go).findLast((note) => note.position < campaign.position);
  const time = seconds(campaign.atMs - last.atMs);
  if (wait?.kind !== "wait" || wait.position < go.position || !frameOf(wait)) return {};
  const name = story.name(last.server);
  const fact = `${name} waited at ${lineOf(frameOf(wait)!)}, and sent no AppendEntries for ${time}`;
  return together(fact, from(wait, [], begins.aside, `${name} began to wait`));
}

/** Counts the requests of Raft by the line that has decided to send them, and by its loops. */
export function senders(story: Story): Clues {
  const byLine = new Map<string, { call: Note<"call">; loop: Note }[]>();
  for (const call of story.all("call").filter(isOfRaft)) {
    const loop = story.wayTo(call).find((it) => it === story.startOf(call)) ?? call;
    const lines = framesOf(loop).slice(0, 2).map(lineOf);
    addTo(byLine, `${methodOf({ call })} from ${lines.join(", called at ")}`, { call, loop });
  }
  const [text, sent] = [...byLine].toSorted((a, b) => b[1].length - a[1].length)[0] ?? [];
  if (sent === undefined) return {};
  const { call } = sent.at(-1)!;
  const facts = [`the servers sent ${sent.length} ${text}`];
  // A loop has been started long ago, and has sent lately.
  const isRecent = (it: Note) => isSame(it.server, call.server) && it.atMs > call.atMs - 500;
  const starts = sent.flatMap(({ loop }) => (isRecent(loop) && story.startOf(loop)) || []);
  const old = story.all("go").filter((it) => it.atMs < call.atMs - 1000 && starts.includes(it));
  const times = old.map(({ atMs }) => seconds(atMs));
  if (times[0] === times.at(-1)) return together({ facts }, from(call));
  const name = story.name(call.server);
  facts.push(`${old.length} goroutines of ${name} send them, started at ${listed(times)}`);
  return together({ facts }, from(old.at(-1), [], begins.aside, `${name} started the last one`));
}

/** Finds where Raft stands still by the notes alone: the trace may lack a lab's messages. */
export function withoutTrace({ story, failure }: Evidence): Clues {
  // A storm of a service's requests ends the run at one of them, and Raft may be in order.
  const last = story.rpcOf(story.all("answer").at(-1));
  if (failure.symptom?.kind === "eventStorm" && last?.answer && !isOfRaft(last.call))
    return together(from(last.call), from(last.answer, keysIn(last.answer.message, isStatus)));
  const recent = story
    .all("answer")
    .filter(({ atMs }) => atMs > story.endMs - 2000)
    .flatMap((answer) => story.rpcOf(answer) ?? [])
    .filter((rpc) => isOfRaft(rpc.call) && rpc.return?.hasReply);
  const flagsOf = ({ answer }: Rpc) => keysIn(answer!.message, (_, it) => typeof it === "boolean");
  const isRefused = ({ answer }: Rpc) =>
    fieldsOf(answer!.message).find(([, it]) => typeof it === "boolean")?.[1] === false;
  const ofLeader = recent.filter(({ call }) => isOfLeader(call));
  const rpc = ofLeader.findLast(isRefused) ?? ofLeader.at(-1) ?? recent.at(-1);
  if (rpc === undefined) return {};
  const behind = isRefused(rpc) ? undefined : notApplying(story, rpc.call, ofLeader);
  if (behind) return behind;
  const after = story.wayFrom(rpc.return!);
  const part = !ofLeader.includes(rpc) ? "role" : isRefused(rpc) ? "nextIndex" : "commitIndex";
  const isWanted = (key: Key) => stateNames[part].test(partsOf(key)[1] ?? "");
  const decisions = isRefused(rpc) ? after : lately(story, after.at(-1) ?? rpc.return!);
  const skips = skipsAmong(story, decisions, isWanted);
  const distance = isRefused(rpc) ? begins.close : begins.aside;
  const ofLogs = keysIn(rpc.call.message, (name) => aboutLogs.test(name));
  return together(
    from(rpc.call, ofLogs, distance),
    from(rpc.answer, flagsOf(rpc).slice(0, 1), distance),
    from(skips[0] ?? after.findLast(({ kind }) => kind === "test" || kind === "set")),
  );
}

/** Finds a follower that accepts requests, but has long delivered less than its leader. */
function notApplying(story: Story, { server: leader }: Note, accepted: readonly Rpc[]) {
  const lastOf = (server: Note["server"]) => {
    const note = story
      .all("apply")
      .findLast((it) => isSame(it.server, server) && lastIndexOf(it) !== undefined);
    return note && { note, index: lastIndexOf(note)! };
  };
  const ahead = lastOf(leader);
  if (ahead === undefined || ahead.note.atMs > story.endMs - 1000) return undefined;
  const answer = accepted.findLast(
    ({ answer }) => (lastOf(answer!.server)?.index ?? 0) < ahead.index,
  )?.answer;
  if (answer === undefined) return undefined;
  const { note, index = 0 } = lastOf(answer.server) ?? {};
  const [name, other] = [answer.server, leader].map((server) => story.name(server));
  const recent = lately(story, story.of(answer.server).at(-1)!);
  return together(
    `${name} has delivered up to index ${index}, but ${other} up to ${ahead.index}`,
    note && ofDelivery(story, note, /Index$/, begins.related),
    skipping(story, recent, ["apply()"]),
  );
}
