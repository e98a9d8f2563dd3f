// What each sentence and step of the Go explainer claims about the recording.
import type { Claim, Context } from "./check.ts";
import {
  after,
  before,
  beginsWith,
  callOf,
  endMs,
  entriesOf,
  hasValue,
  indexOf,
  is,
  isDuration,
  isRpc,
  isSameLine,
  itemsOf,
  savesSnapshot,
  serverOf,
  triggerOf,
  writes,
} from "./go-entries.ts";
import type { Entry, Wait } from "./recording.ts";

const applyMessage = /(?:a snapshot up to )?index \d+/;

/** Each of these words stands for one group in a pattern. */
const words: Readonly<Record<string, RegExp>> = {
  WHO: /a clerk|client \d+|S\d+(?: of (?:group )?\w+)?/,
  TIME: /[\d.]+ m?s(?: or more)?/,
  LINE: /\S+\.go:\d+/,
  MSG: applyMessage,
  DELIVERED: /began to deliver|delivered|applied/,
  WHEN: new RegExp(
    `| at its start| after it was killed| (?:in|after a reply to) \\w+| for ${applyMessage.source}`,
  ),
  WHY: /for a \w+|to \w+ \w+ a (?:nil )?channel|in \S+/,
};

function claim(pattern: RegExp, holds: (context: Context, ...groups: string[]) => unknown): Claim {
  const source = pattern.source.replaceAll(/[A-Z]{3,}/g, (word) => `(${words[word]!.source})`);
  return [new RegExp(source), (groups, context) => !!holds(context, ...groups)];
}

/** The step begins with a server's name, and `holds` for one of its entries in that event. */
function step(
  pattern: RegExp,
  holds: (entry: Entry, context: Context, ...groups: string[]) => unknown,
): Claim {
  return claim(new RegExp(`WHO ${pattern.source}`), (context, who, ...groups) =>
    context.own.some((it) => it.server === serverOf(who, context) && holds(it, context, ...groups)),
  );
}

const isAtPlace = ({ stack }: Entry, { step }: Context) => isSameLine(stack[0], step!.place);

function happened(when: string, entry: Entry, context: Context): boolean {
  if (when === " after it was killed") return entry.text.includes(when.trim());
  const [trigger, method] = [triggerOf(entry, context), when.split(" ").at(-1)!];
  if (when === "" || trigger === undefined) return when === "";
  if (when === " at its start") return trigger.topic === "BOOT";
  if (when.startsWith(" for ")) return receives(when.replace(" for ", ""))(trigger);
  return isRpc(when.startsWith(" in ") ? "RECV" : "REPL", method)(trigger);
}

const receives = (message: string) => (it: Entry) =>
  it.topic === "APPL" && beginsWith(it.text, message);
const offers = (message: string) => (it: Entry) =>
  it.topic === "CHAN" && beginsWith(it.text, `begins to deliver ${message}`);

function assigns(entry: Entry, target: string, value: string): boolean {
  if (!writes(target)(entry)) return false;
  return (
    value === "" ||
    entry.text.endsWith(` // ${value}`) ||
    entry.text.split("; ").some((it) => beginsWith(it, `${target} = ${value}`))
  );
}

const isUnsaved = (entries: readonly Entry[], target: string) =>
  entries.findLastIndex(writes(target)) > entries.findLastIndex(is("SAVE"));

/** Reports whether an assignment replaced a server's vote for `candidate` in `term`. */
function replacesVote(entry: Entry, c: Context, candidate: string, term: string): boolean {
  const id = (candidate === "itself" ? entry.server : candidate).replace(/.*S/, "");
  const own = before(c.entries, entry).filter(({ server }) => server === entry.server);
  const lastTerm = own.findLast((it) => it.topic === "SETS" && /term = /i.test(it.text));
  const isInTerm = new RegExp(`term = ${term}\\b`, "i").test(lastTerm?.text ?? "");
  return (
    isAtPlace(entry, c) &&
    isInTerm &&
    new RegExp(`vote\\w* = \\S+ \\(was ${id}\\)`, "i").test(entry.text)
  );
}

const steps: readonly Claim[] = [
  step(/erased its vote for (\w+) in term (\d+)/, replacesVote),
  step(
    /changed its vote from (\w+) to S(\d+) in term (\d+)/,
    (it, c, from, to, term) => replacesVote(it, c, from, term) && it.text.includes(` = ${to} (was`),
  ),
  step(
    /set (\S+)(?: to (.+?))?WHEN/,
    (it, c, target, value, when) =>
      isAtPlace(it, c) && assigns(it, target, value) && happened(when, it, c),
  ),
  step(
    /(delete|decode)d (\S+)WHEN/,
    (it, c, verb, target, when) =>
      isAtPlace(it, c) &&
      (is("SETS", `${verb} ${target}`)(it) || (verb === "decode" && writes(target)(it))) &&
      happened(when, it, c),
  ),
  step(/filled in a request/, (it, c) => isAtPlace(it, c) && it.topic === "LINE"),
  step(/found `(.+)` (true|false)(?: \((.+)\))?/, (it, c, source, result, values) => {
    const start = `${source} is ${result}`;
    const operands = it.text.slice(start.length).split(" and ");
    const hasOperands = values
      .split(" and ")
      .every((value, i) => hasValue(operands[i] ?? "", value));
    return isAtPlace(it, c) && is("COND", start)(it) && hasOperands;
  }),
  step(
    /sent (\w+) (\{.*\})(?: to (S\d+).*)?/,
    (it, _, method, value, peer) =>
      isRpc("SEND", method)(it) &&
      hasValue(it.text, value) &&
      it.text.includes(`${peer} ${method}(`),
  ),
  step(
    /answered (\w+) with (\{.*\})/,
    (it, _, method, value) => isRpc("ANSW", method)(it) && hasValue(it.text, value),
  ),
  step(
    /got (\{.*\}) from (\w+)/,
    (it, _, value, method) => isRpc("REPL", method)(it) && hasValue(it.text, value),
  ),
  step(/got no reply from (\w+)/, (it, _, method) => isRpc("DROP", method)(it)),
  step(
    /got index (\d+) in term (\d+) from Start/,
    (it, _, index, term) =>
      it.topic === "PROP" && it.text.endsWith(`: index ${index}, term ${term}`),
  ),
  step(/received MSG/, (it, _, message) => receives(message)(it)),
  step(/DELIVERED MSG/, (it, c, verb, message) => isDelivered(it, c, verb, message)),
  step(
    /DELIVERED (?:"(.*)"|a command) at MSG/,
    (it, c, verb, command, index) => isDelivered(it, c, verb, index) && it.text.includes(command),
  ),
  step(
    /DELIVERED "(.*)" at index (\d+); entries up to that index had reached (.*)/,
    (it, c, verb, command, index, names) => {
      const brings = (request: Entry) => {
        const [, previous, count] = /PrevLogIndex:(\d+).*<length (\d+)/.exec(request.text) ?? [];
        return Number(count) > 0 && Number(previous) + Number(count) >= Number(index);
      };
      const holders = c.entries.filter((each) =>
        each.topic === "PROP"
          ? indexOf(each) >= Number(index)
          : each.topic === "RECV" && brings(each),
      );
      const reached = [...new Set(holders.map(({ server }) => server))].sort();
      return (
        isDelivered(it, c, verb, `index ${index}`) &&
        it.text.includes(command) &&
        reached.join() === itemsOf(names).join()
      );
    },
  ),
  step(/DELIVERED a different one/, (it, c, verb) => {
    const index = `index ${indexOf(it)}`;
    const commands = c.entries.filter(receives(index)).map(({ text }) => text);
    return isDelivered(it, c, verb, index) && new Set(commands).size > 1;
  }),
  claim(/the killed instance of S\d+ delivered MSG/, ({ own }, message) =>
    own.some((it) => receives(message)(it) && it.text.includes("killed")),
  ),
  step(/made a snapshot up to index (\d+)/, (it, _, index) => is("SNAP", `Snapshot(${index})`)(it)),
  step(/saved its state( and an empty snapshot)?/, (it, _, empty) =>
    is("SAVE", `saves its state${empty && " and a snapshot <length 0>"}`)(it),
  ),
  step(/restarted(?:, and had not saved since it set (\S+))?/, (it, c, target) => {
    const earlier = before(c.entries, it).filter(
      ({ server, text }) => server === it.server && !text.endsWith("was killed)"),
    );
    return (
      it.topic === "BOOT" && earlier.some(is("BOOT")) && (!target || isUnsaved(earlier, target))
    );
  }),
  step(/started a goroutine/, (it, c) => isAtPlace(it, c) && it.text.includes("// starts g")),
  step(/returned from its operation/, is("RETN")),
  step(/reached this line/, isAtPlace),
  step(/built the request/, (it, c) => isAtPlace(it, c) && /\w+\{/.test(it.text)),
  step(
    /began to wait/,
    (it, c) => isAtPlace(it, c) && /<-|select|range|Wait\(|Lock\(|Sleep\(/.test(it.text),
  ),
  claim(/WHO failedWHEN/, (c, who, when) => {
    const last = c.entries.findLast(({ server }) => server !== "test")!;
    // Only a panic is recorded by itself.
    const end = c.entries.find((it) => it.topic === "FAIL" && it.stack[0]) ?? last;
    return (
      end.event === c.step!.event && last.server === serverOf(who, c) && happened(when, last, c)
    );
  }),
];

/** A delivery is shown where Raft sends it, an event or two before the service receives it. */
function isDelivered(entry: Entry, { entries }: Context, verb: string, message: string): boolean {
  if (verb === "began to deliver") return offers(message)(entry);
  const receipt = after(entries, entry).find(
    (it) => it.server === entry.server && receives(message)(it),
  );
  return (
    receives(message)(entry) ||
    (offers(message)(entry) && !!receipt && receipt.atMs <= entry.atMs + 1)
  );
}

const reasons: Readonly<Record<string, RegExp>> = {
  "for a lock": /Lock$/,
  "for a condition": /Cond/,
  "for a WaitGroup": /WaitGroup/,
  "to send to a channel": /^chan send$/,
  "to send to a nil channel": /^chan send \(nil/,
  "to receive from a channel": /^chan receive$/,
  "to receive from a nil channel": /^chan receive \(nil/,
  "in select": /^select/,
  "in time.Sleep": /^sleep/,
  sleeps: /^sleep/,
  waits: /^chan|^select|Cond|WaitGroup/,
  "calls an RPC": /^RPC/,
};

const waitsOf = (c: Context, who: string, why?: string) =>
  c.waits.filter((it) => it.server === serverOf(who, c) && (!why || reasons[why]?.test(it.reason)));
const holdsLock = ({ locks }: Wait, line: string) => locks.some((it) => isSameLine(it, line));
const isReceipt = ({ topic, text }: Entry) =>
  topic === "APPL" || (topic === "LINE" && /<-\w|^select/.test(text));

/** Checks what a sentence adds about the goroutine that `wait` depends on. */
function isBlockedBy(clause: string, wait: Wait, c: Context): boolean {
  const others = c.waits.filter(({ server }) => server === wait.server);
  const hasEnded = (it: Entry) =>
    it.server === wait.server && others.every(({ id }) => id !== it.goroutine);
  // The recording does not identify channels, so any receiver of the server counts.
  if (clause === "its last receiver has ended")
    return c.entries.some((it) => isReceipt(it) && hasEnded(it));
  const [, which, line, rest = ""] =
    /(a|the same) goroutine took it at (\S+\d)(?:, and (.*))?$/.exec(clause) ?? [];
  if (line === undefined) return false;
  const holder = others.find((it) => holdsLock(it, line));
  if (which === "the same") return holder === wait;
  if (rest === "ended without Unlock") return others.every(({ locks }) => locks.length === 0);
  if (holder === undefined) return false;
  const [activity = "", place] = rest.split(" at ");
  if (place === undefined) return ["", `is now in ${holder.function}`].includes(rest);
  return !!reasons[activity]?.test(holder.reason) && isSameLine(holder.place, place);
}

const waits: readonly Claim[] = [
  claim(
    /WHO began to wait WHY(?:, with the lock of LINE|, as the last receiver from .* of LINE)?/,
    (c, who, why, lock, channel) => {
      const wait = waitsOf(c, who, why).find(
        (it) => isSameLine(it.place, c.step?.place) && Math.abs(it.sinceMs - c.step!.atMs) < 1,
      );
      if (!wait || !channel) return wait && (!lock || holdsLock(wait, lock));
      const hasSender = waitsOf(c, who, "to send to a channel").some((it) =>
        isSameLine(it.place, channel),
      );
      return hasSender && c.entries.some((it) => it.goroutine === wait.id && isReceipt(it));
    },
  ),
  claim(/(S\d.*?) ha(?:s|ve) waited WHY for TIME(?:; (.*))?/, (c, names, why, time, clause) =>
    itemsOf(names).every((who) =>
      waitsOf(c, who, why).some(
        (it) => isDuration(time, endMs(c) - it.sinceMs) && (!clause || isBlockedBy(clause, it, c)),
      ),
    ),
  ),
  claim(/WHO waits for a lock at LINE; (.*)/, (c, who, line, clause) =>
    waitsOf(c, who, "for a lock").some(
      (it) => isSameLine(it.place, line) && isBlockedBy(clause, it, c),
    ),
  ),
  claim(/WHO waited at LINE, and sent no AppendEntries for TIME/, (c, who, line, time) => {
    const own = entriesOf(who, c);
    const wait = own.findLast((it) => it.topic === "LINE" && isSameLine(it.stack[0], line));
    const last = own.findLast(isRpc("SEND", "AppendEntries"));
    // The silence is measured up to an election.
    const elections = wait ? after(c.entries, wait).filter(isRpc("SEND", "RequestVote")) : [];
    return last && elections.some(({ atMs }) => isDuration(time, atMs - last.atMs));
  }),
];

/** Reports whether `holds` for one of a server's starts, given the entries before and after it. */
function atSomeStart(
  own: readonly Entry[],
  holds: (hasSnapshot: boolean, earlier: readonly Entry[], later: readonly Entry[]) => unknown,
): boolean {
  return own
    .filter(is("BOOT"))
    .some((it) => holds(/snapshot:<length [1-9]/.test(it.text), before(own, it), after(own, it)));
}

const state: readonly Claim[] = [
  claim(
    /(\S+) of WHO fell from (\d+) to (-?\d+)/,
    (c, target, who, old, value) =>
      Number(value) < Number(old) &&
      entriesOf(who, c).some(is("SETS", `${target} = ${value} (was ${old})`)),
  ),
  claim(/(\w+) has evaluated `(.+)` with the same values for TIME/, (c, _, source) => {
    const visits = c.entries.filter(is("COND", `${source} is `));
    return visits.filter(({ text }) => text === visits.at(-1)!.text).length > 1;
  }),
  claim(/WHO has not saved since it set (.+)/, (c, who, targets) =>
    itemsOf(targets).every((target) => isUnsaved(entriesOf(who, c), target)),
  ),
  claim(
    /Start of WHO returned index (\d+) in term (\d+) for two commands/,
    (c, who, index, term) => {
      const starts = new Set(
        entriesOf(who, c)
          .filter(is("PROP"))
          .map(({ text }) => text),
      );
      return [...starts].filter((it) => it.endsWith(`: index ${index}, term ${term}`)).length > 1;
    },
  ),
  claim(
    /the servers sent (\d+) (\w+) from LINE(?:, called at LINE)?(?:, from #(\d+) on)?/,
    (c, count, method, line, caller, first) => {
      const starts = goStatements(c);
      const stacks = c.entries
        .filter((it) => isRpc("SEND", method)(it) && it.event >= Number(first))
        .map((it) => (starts.get(it.goroutine) ?? it).stack);
      return (
        stacks.filter(([a, b]) => isSameLine(a, line) && isSameLine(b, caller)).length ===
        Number(count)
      );
    },
  ),
  claim(/goroutines of WHO that started at (.+) still send them/, (c, who, times) => {
    const starts = goStatements(c);
    const recent = entriesOf(who, c).filter(
      (it) => it.topic === "SEND" && it.atMs > endMs(c) - 1000,
    );
    const senders = recent.flatMap(({ goroutine }) => [
      goroutine,
      starts.get(goroutine)?.goroutine,
    ]);
    return itemsOf(times).every((time) =>
      senders.some((id) => isDuration(time, starts.get(id)?.atMs ?? Number.NaN)),
    );
  }),
  claim(
    /WHO restarted with a snapshot, and its service began with MSG; (.*)/,
    (c, who, message, rest) =>
      rest === "no call of ReadSnapshot by the service is recorded in between" &&
      atSomeStart(entriesOf(who, c), (hasSnapshot, _, later) => {
        const first = later.find(is("APPL"));
        if (!hasSnapshot || !first || !receives(message)(first)) return false;
        return before(later, first)
          .filter(is("SNAP", "reads"))
          .every(({ stack }) => stack[0]?.startsWith("raft/"));
      }),
  ),
  claim(/WHO saved an empty snapshot over its last, and restarted without one/, (c, who) =>
    atSomeStart(
      entriesOf(who, c),
      (hasSnapshot, earlier) =>
        !hasSnapshot &&
        earlier.some(savesSnapshot) &&
        !savesSnapshot(earlier.findLast(is("SAVE"))!),
    ),
  ),
  claim(
    /WHO has saved no snapshot since it (started|called Snapshot) at #(\d+)/,
    (c, who, verb, event) => {
      const own = entriesOf(who, c);
      const from = own
        .filter(verb === "started" ? is("BOOT") : is("SNAP", "Snapshot("))
        .find((it) => it.event === Number(event));
      return from && !after(own, from).some(savesSnapshot);
    },
  ),
  claim(/(labgob error: .*)/, (c, line) => c.entries.some(is("LOGS", line))),
];

/** Returns the go statements by the goroutines that they started. */
const goStatements = ({ entries }: Context) =>
  new Map<number | undefined, Entry>(
    entries.map((it) => [Number(/starts g(\d+)$/.exec(it.text)?.[1]), it]),
  );

const lastResult = ({ entries }: Context) =>
  / returned "(.*)"/.exec(entries.findLast(is("RETN", "Get("))?.text ?? "")?.[1] ?? "";

/** Returns the parts that the last Get should have returned, if one clerk writes its key. */
function writtenParts({ entries }: Context): readonly string[] {
  const key = /".*?"/.exec(entries.findLast(is("RETN", "Get("))?.text ?? "")?.[0];
  const all = entries.filter((it) => it.topic === "RETN" && it.text.includes(`(${key}, "`));
  return all
    .slice(Math.max(0, all.findLastIndex(is("RETN", "Put("))))
    .map(({ text }) => text.split('"')[3]!);
}

/** Returns the indices at which a command with the arguments of an operation was received. */
function indicesOf({ entries }: Context, args: string): readonly number[] {
  const applies = entries.filter(
    (it) => it.topic === "APPL" && args.split(", ").every((arg) => hasValue(it.text, arg)),
  );
  return [...new Set(applies.map(indexOf))];
}

/** A history shows strings without quotes. */
const isOperation = (topic: string, text: string, seconds: string) => (it: Entry) =>
  it.topic === topic &&
  beginsWith(it.text.replaceAll('"', ""), text.replaceAll('"', "")) &&
  isDuration(`${seconds} s`, it.atMs);

/** Returns the calls of an operation that has not returned, or all calls with a message. */
function callsFor(c: Context, who: string, request: string): readonly Entry[] {
  const [own, [, method, message]] = [entriesOf(who, c), /^(\w+) (.*)/.exec(request) ?? []];
  if (method) return own.filter((it) => isRpc("SEND", method)(it) && hasValue(it.text, message!));
  const begin = own.findLast((it) => it.topic === "CALL" && beginsWith(it.text, request));
  const later = begin ? after(own, begin).filter((it) => it.goroutine === begin.goroutine) : [];
  return later.some(is("RETN")) ? [] : later.filter(is("SEND"));
}

function repliesTo(calls: readonly Entry[], { entries }: Context): readonly Entry[] {
  const ids = new Set(calls.map(callOf));
  return entries.filter((it) => /REPL|DROP/.test(it.topic) && ids.has(callOf(it)));
}

const phases = [
  "the arrival of the request to the return of Start",
  "Start to the first AppendEntries with the entry",
  "the first AppendEntries until the leader's service receives the command",
  "the receipt of the command until the handler returns",
  "the return of the handler until the next request arrives at the leader",
];

/** Returns the mean time between two of the moments that separate the `phases`. */
function meanMs({ entries }: Context, from: number, to: number): number {
  const starts = entries.filter((it) => it.topic === "PROP" && indexOf(it) > 0);
  const rows = starts.map((start) => {
    const handler = entries.filter((it) => it.goroutine === start.goroutine);
    const later = after(entries, handler[0]!).filter((it) => it.server === start.server);
    const send = later.filter(is("SEND")).find(({ text }) => {
      const [, previous, count] = /PrevLogIndex:(\d+).*<length (\d+)/.exec(text) ?? [];
      return Number(previous) + Number(count) >= indexOf(start);
    });
    return [
      handler[0],
      start,
      send,
      later.find(receives(`index ${indexOf(start)}`)),
      handler.find(is("ANSW")),
    ];
  });
  const times = rows.slice(1).map(([next], i) => [...rows[i]!, next].map((it) => Number(it?.atMs)));
  return times.reduce((sum, row) => sum + row[to]! - row[from]!, 0) / times.length;
}

const operations: readonly Claim[] = [
  claim(
    /"(.*)" occurs (?:twice|(\d+) times)/,
    (c, part, count) => lastResult(c).split(part).length - 1 === Number(count || 2),
  ),
  claim(
    /"(.*)" is missing/,
    (c, part) => writtenParts(c).includes(part) && !lastResult(c).includes(part),
  ),
  claim(
    /"(.*)" should not be in the value/,
    (c, part) => !writtenParts(c).includes(part) && lastResult(c).includes(part),
  ),
  claim(
    /"(.*)" is out of order/,
    (c, part) =>
      ![-1, writtenParts(c).join("").indexOf(part)].includes(lastResult(c).indexOf(part)),
  ),
  claim(
    /Get returned "(.*)" instead of "(.*)"/,
    (c, got, wanted) => lastResult(c) === got && writtenParts(c).join("") === wanted,
  ),
  claim(
    /from character (\d+) on, "(.*)" was expected and "(.*)" received/,
    (c, first, wanted, got) =>
      lastResult(c).startsWith(got, Number(first) - 1) &&
      writtenParts(c)
        .join("")
        .startsWith(wanted, Number(first) - 1),
  ),
  claim(
    /(Get\(.*\) returned \S+) at (\S+) s, but (\w+\(.*\)) had returned at (\S+) s/,
    ({ entries }, read, readAt, write, writeAt) =>
      entries.some(isOperation("RETN", read, readAt)) &&
      entries.some(isOperation("RETN", write, writeAt)),
  ),
  claim(
    /client \d+, from (\S+) to (\S+) s: (\w+\(.*?\))(?: =( .*))?/,
    ({ entries }, from, to, call, result) =>
      entries.some(isOperation("CALL", call, from)) &&
      entries.some(isOperation("RETN", `${call} returned${result}`, to)),
  ),
  claim(
    /the reply was sent with a zero value in (.*), which gob omits, and read with another value/,
    (c, names) => {
      const zeros = itemsOf(names).map((name) => new RegExp(`\\b${name}:(""|0|false)[ }]`));
      const sent = c.entries.filter(
        (it) => it.topic === "ANSW" && zeros.every((zero) => zero.test(it.text)),
      );
      return repliesTo(sent, c).some(
        (it) => it.topic === "REPL" && !zeros.some((zero) => zero.test(it.text)),
      );
    },
  ),
  claim(/WHO has waited for (\w+\(.*\)|\w+ \{.*\}) for TIME/, (c, who, request, time) =>
    callsFor(c, who, request).some(({ atMs }) => isDuration(time, endMs(c) - atMs)),
  ),
  claim(
    /WHO has repeated (.+?)(?:, always at (S\d+),)? for TIME: (.*)/,
    (c, who, request, peer, time, list) => {
      const calls = callsFor(c, who, request);
      const replies = repliesTo(calls, c);
      const isCounted = (item: string) => {
        const [, bound, count, reply = ""] = /^(at least )?(\d+) times? (.*)/.exec(item) ?? [];
        const { length } = replies.filter(({ text }) => hasValue(text, reply));
        return bound ? length >= Number(count) : length === Number(count);
      };
      return (
        calls[0] &&
        isDuration(time, endMs(c) - calls[0].atMs) &&
        calls.every(({ text }) => text.includes(`${peer} `)) &&
        itemsOf(list).every(isCounted)
      );
    },
  ),
  claim(/(?:an operation takes TIME on average: )?TIME from (.*)/, (c, total, time, words) => {
    const phase = phases.indexOf(words);
    return (
      isDuration(time, meanMs(c, phase, phase + 1)) &&
      (!total || isDuration(total, meanMs(c, 0, phases.length)))
    );
  }),
];

/** Reports whether an entry has the arguments of the operation whose story is told. */
function isOfStory({ text }: Entry, { failure }: Context): boolean {
  const [, args, message] = /\w\((.*?)\)[ ,]|(\{.*?\})/.exec(failure.findings.story!.sentence)!;
  return (args?.split(", ") ?? [message!]).every((arg) => hasValue(text, arg));
}

/** Returns the indices at which the story's operation has led to a write of its key. */
function effectsOf(c: Context, args: string): ReadonlySet<number> {
  const [key] = args.split(", ");
  const triggers = c.entries
    .filter((it) => it.topic === "SETS" && it.text.includes(`[${key}]`))
    .flatMap((it) => triggerOf(it, c) ?? []);
  return new Set(triggers.filter((it) => it.topic === "APPL" && isOfStory(it, c)).map(indexOf));
}

const hasReturned = (c: Context) => c.entries.some((it) => it.topic === "RETN" && isOfStory(it, c));

const stories: readonly Claim[] = [
  claim(/WHO's \w+\((.*)\) took effect twice/, (c, _, args) => effectsOf(c, args).size > 1),
  claim(
    /WHO's \w+\((.*)\) was acknowledged, but no replica applied it/,
    (c, _, args) => hasReturned(c) && indicesOf(c, args).length === 0,
  ),
  claim(
    /WHO's \w+\((.*)\) was acknowledged, but had no effect/,
    (c, _, args) => hasReturned(c) && effectsOf(c, args).size === 0,
  ),
  claim(
    /WHO's \w+\(.*, "(.*)"\) was acknowledged, but WHO answered Get\(.*\) without it.*/,
    (c, _, value) => hasReturned(c) && !lastResult(c).includes(value),
  ),
  step(
    /applied it(?: again)? as entry (\d+)/,
    (it, c, index) => receives(`index ${index}`)(it) && isOfStory(it, c),
  ),
  step(
    /applied it(?: again)? as entry (\d+), and set (\S+)(?: to (.+))?/,
    (it, c, index, target, value) =>
      assigns(it, target, value) &&
      happened(` for index ${index}`, it, c) &&
      isOfStory(triggerOf(it, c)!, c),
  ),
  step(/proposed it as entry (\d+)(, but another .*|, which no .*)?/, (it, c, index, fate) => {
    const applied = c.entries.find(receives(`index ${index}`));
    const actual = applied === undefined ? ", which" : isOfStory(applied, c) ? "" : ", but a";
    const isProposal = it.topic === "PROP" && indexOf(it) === Number(index) && isOfStory(it, c);
    return isProposal && fate.slice(0, 7) === actual;
  }),
  step(
    /answered (it|the retry|Get\(.*?\)) with (\{.*\})(; the reply was lost)?/,
    (it, c, what, value, lost) => {
      const stages = c.entries.filter((stage) => callOf(stage) === callOf(it));
      return (
        it.topic === "ANSW" &&
        hasValue(it.text, value) &&
        (what.startsWith("Get") || stages.some((stage) => isOfStory(stage, c))) &&
        (!lost || stages.some(is("DROP")))
      );
    },
  ),
  step(
    /sent it to S\d+(, and got no reply)?/,
    (it, c, lost) =>
      it.topic === "SEND" && isOfStory(it, c) && (!lost || repliesTo([it], c).some(is("DROP"))),
  ),
  step(/got a snapshot up to entry (\d+)/, (it, _, index) =>
    receives(`a snapshot up to index ${index}`)(it),
  ),
  step(/started with a snapshot/, (it) => /snapshot:<length [1-9]/.test(it.text)),
  step(/started/, is("BOOT")),
  step(/went down(?: before its next entry)?/, is("KILL")),
  claim(/it returned(.*)/, (c, result) =>
    c.own.some((it) => it.topic === "RETN" && isOfStory(it, c) && it.text.endsWith(result)),
  ),
];

export const goClaims: readonly Claim[] = [...stories, ...steps, ...waits, ...state, ...operations];
