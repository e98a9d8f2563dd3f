// The counts and absences that a report may state about Raft's messages, and when they are true.
import { isAt, termSent } from "./raft-events.ts";
import {
  type At,
  isAbout,
  isRpc,
  number,
  type Packet,
  type Predicate,
  type RaftRun,
  result,
} from "./raft-run.ts";

export const period = /(?:for|in the last) ([\d.]+ m?s)/.source;
const senders =
  /(?: (?:only )?from (S\d+(?:(?:,| and) S\d+)*))?(?: by #(\d+))?(?: \(with itself, (.+)\))?/
    .source;

const countOf = (word: string) =>
  ({ no: 0, nothing: 0, once: 1 })[word] ?? Number.parseInt(word, 10);
const termOf = (packet: Packet | undefined) => number(packet, "term");
const termsOf = (packets: readonly Packet[]) => [...new Set(packets.map(termOf))];
const voteRequests = (run: RaftRun, server?: number) =>
  run.all("request", server).filter((it) => isRpc(it, "RequestVote"));

/** Returns the requests that a server sent or received, or its refusals. */
export function traffic(
  { run, server }: At,
  verb: string,
  rpc: string,
  peer?: string,
  term?: string,
) {
  return run
    .all(verb === "sent" ? "request" : verb === "received" ? "arrival" : "answer", server)
    .filter((packet) => {
      const request = run.requestOf(packet);
      return (
        (verb !== "refused" || result(packet) === false) &&
        (rpc === "requests" || isRpc(request, rpc)) &&
        (peer === undefined || packet.detail.peer === +peer) &&
        (term === undefined || termOf(request) === +term)
      );
    });
}

const sendsAppends = (at: At, since: string, by: string | undefined) =>
  traffic(at, "sent", "AppendEntries").some(
    ({ event }) => +since <= event && event <= +(by ?? Infinity),
  );

/** Checks who had sent matching replies by an event, and their share: `2 of 5 servers`. */
function areSenders(
  { run, server }: At,
  no: string,
  [names, by, shares]: readonly string[],
  matches: (reply: Packet, request: Packet) => unknown,
) {
  const event = +(by ?? run.entries.at(-1)!.event);
  const boot = run.bootOf(server, event);
  const replies = run.all("reply", server).filter((it) => boot <= it.event && it.event <= event);
  const peers = new Set(
    replies
      .filter((it) => run.requestOf(it) && matches(it, run.requestOf(it)!))
      .map((it) => it.detail.peer),
  );
  const everyone = [...new Set(run.all("start").flatMap(({ detail }) => detail.servers))];
  const sets = run.stateAfter(server, event - 1)?.members?.voterSets ?? [everyone];
  const isShare = (text: string, i: number) => {
    const [count, voters] = text.split(" of ") as [string, string];
    const size = voters.match(/S\d/g)?.length ?? countOf(voters);
    const { length } = sets[i]!.filter((it) => it === server || peers.has(it));
    return size === sets[i]!.length && length === (count === "all" ? size : +count);
  };
  return (
    !no === peers.size > 0 &&
    [...peers].sort().join() === (names?.match(/\d+/g) ?? []).join() &&
    (shares?.split(" and ") ?? []).every(isShare)
  );
}

/** Returns the starts of the periods of some length in which a leader sent nothing to a peer. */
function silences({ run, server }: At, term: number, peer: number, time: string): number[] {
  const requests = run.all("request", server);
  const signs = [
    ...requests.filter((it) => termOf(it) === term && !/vote/i.test(it.detail.method)),
    ...run
      .all("state", server)
      .filter((it) => it.detail.role === "leader" && it.detail.currentTerm === term),
  ];
  const sent = [...requests, ...run.all("answer", server)].filter((it) => it.detail.peer === peer);
  const electedMs = Math.min(...signs.map(({ atMs }) => atMs));
  const starts = [electedMs, ...sent.map(({ atMs }) => atMs).filter((ms) => ms > electedMs)];
  return starts.filter((startMs) => {
    const later = sent.filter(({ atMs }) => atMs > startMs).map(({ atMs }) => atMs);
    const lengthMs = Math.min(run.endMs, ...later) - startMs;
    return lengthMs >= millisecondsOf(time) || isAbout(time, lengthMs);
  });
}

const millisecondsOf = (time: string) => Number.parseFloat(time) * (time.endsWith("ms") ? 1 : 1000);

/** Checks "sent nothing to S1 for 1.9 s", and a request that had no reply throughout that time. */
export function wasSilent(at: At, [term, peer, time, rpc, callee]: readonly string[]): boolean {
  const { run, server } = at;
  if (run.all("start", +peer!).length === 0) return false;
  const replyMs = new Map(run.all("reply", server).map((it) => [run.requestOf(it), it.atMs]));
  const awaited = run
    .all("request", server)
    .filter((it) => callee && it.detail.peer === +callee && isRpc(it, rpc!));
  const isOpen = (request: Packet, startMs: number) => {
    const waitMs = (replyMs.get(request) ?? Infinity) - startMs;
    const isSent = request.atMs >= startMs && request.atMs < startMs + millisecondsOf(time!);
    return isSent && (waitMs >= millisecondsOf(time!) || isAbout(time!, waitMs));
  };
  return silences(at, +term!, +peer!, time!).some(
    (startMs) => !callee || awaited.some((request) => isOpen(request, startMs)),
  );
}

export const counts: readonly Predicate[] = [
  [
    RegExp(
      "has (sent|received|refused) (no|\\d+) (\\w+)(?: of term (\\d+))?" +
        `(?: (?:to|from) S(\\d+))? ${period}` +
        "(, all without entries|, with \\d+ entries in all)?" +
        "(?:; (\\d+) that it answered were of older terms)?",
    ),
    (at, verb, count, rpc, term, peer, time, entries, older) =>
      at.run.holdsInLast(time, traffic(at, verb, rpc, peer, term), (found) => {
        const total = found.reduce((sum, it) => sum + number(it, "entries"), 0);
        const stale = () =>
          at.run
            .all("answer", at.server)
            .filter(({ event }) => event >= (found[0]?.event ?? Infinity))
            .filter((it) => termOf(at.run.requestOf(it)) < termOf(it));
        return (
          (!older || stale().length === +older) &&
          found.length === countOf(count) &&
          (!entries || total === +entries.replace(/\D/g, ""))
        );
      }),
  ],
  [
    RegExp(`rejects AppendEntries from S(\\d+), the leader: (\\d+) times ${period}`),
    (at, peer, count, time) =>
      at.run.holdsInLast(
        time,
        traffic(at, "refused", "AppendEntries", peer),
        ({ length }) => length === +count,
      ),
  ],
  [
    RegExp(`has not answered (\\w+) of S(\\d+) ${period}`),
    ({ run, server }, rpc, peer, time) => {
      const answered = new Set(run.all("answer", server).map((it) => run.requestOf(it)));
      return run
        .all("arrival", server)
        .filter((it) => it.detail.peer === +peer && isRpc(it, rpc))
        .some((it) => isAbout(time, run.endMs - it.atMs) && !answered.has(run.requestOf(it)));
    },
  ],
  [
    /had sent no AppendEntries since #(\d+)(?: by #(\d+))?/,
    (at, since, by) => !sendsAppends(at, since, by),
  ],
  [
    RegExp(`had received (no )?replies to the AppendEntries sent since #(\\d+)${senders}`),
    (at, no, since, ...rest) =>
      sendsAppends(at, since, rest[1]) &&
      areSenders(
        at,
        no,
        rest,
        (_, request) => isRpc(request, "AppendEntries") && request.event >= +since,
      ),
  ],
  [
    RegExp(`had received (no )?votes for term (\\d+)${senders}`),
    (at, no, term, ...rest) =>
      areSenders(
        at,
        no,
        rest,
        (reply, request) =>
          isRpc(request, "RequestVote") && termOf(request) === +term && result(reply),
      ),
  ],
  [
    RegExp(`had received (no )?acknowledgements of index (\\d+) in term (\\d+)${senders}`),
    (at, no, index, term, ...rest) =>
      areSenders(at, no, rest, (reply, request) => {
        const ends = [
          number(reply, "matchIndex"),
          number(request, "prevLogIndex") + number(request, "entries"),
          number(request, "lastIncludedIndex"),
        ];
        const isOfTerm = termOf(request) === +term && (termOf(reply) || +term) === +term;
        return isOfTerm && result(reply) !== false && ends.find(Number.isFinite)! >= +index;
      }),
  ],
  [
    /had received (no|\d+) AppendEntries with entry (\d+) of term (\d+)/,
    ({ run, server, event }, count, index, term) =>
      run
        .all("arrival", server)
        .filter((it) => it.event <= event && termSent(run.requestOf(it), +index) === +term)
        .length === countOf(count),
  ],
  [
    RegExp(`has requested votes (?:only in term (\\d+)|in (\\d+) terms) ${period}`),
    ({ run, server }, term, count, time) =>
      run.holdsInLast(time, voteRequests(run, server), (found) =>
        term ? termsOf(found).join() === term : termsOf(found).length === +count,
      ),
  ],
  [
    RegExp(`has (started no election|requested no votes) ${period}`),
    ({ run, server }, what, time) => {
      const candidacies = run
        .all("state", server)
        .filter(({ detail }) => detail.role === "candidate");
      const signs = [
        ...voteRequests(run, server),
        ...(what.endsWith("election") ? candidacies : []),
      ];
      return run.holdsInLast(time, signs, ({ length }) => length === 0);
    },
  ],
  [
    RegExp(`has accepted (no|\\d+) commands ${period}`),
    ({ run, server }, count, time) =>
      run.holdsInLast(time, run.all("command", server), ({ length }) => length === countOf(count)),
  ],
  [
    /had neither granted nor requested a vote in term (\d+)/,
    ({ run, server, event }, term) =>
      [...run.all("answer", server).filter(result), ...run.all("request", server)]
        .filter((it) => it.event <= event)
        .map((it) => run.requestOf(it))
        .every((it) => !isRpc(it, "RequestVote") || termOf(it) !== +term),
  ],
  [
    /did not (lead|act as leader of) term (\d+)/,
    (at, verb, term) => {
      const states = at.run.all("state", at.server).filter((it) => it.detail.currentTerm === +term);
      if (verb === "lead" && states.length === 0) return false;
      return (
        states.every((it) => it.detail.role !== "leader") &&
        traffic(at, "sent", "AppendEntries", undefined, term).length === 0
      );
    },
  ],
  [
    /had saved (nothing|once|\d+ times) since #(\d+)/,
    ({ run, server, event }, count, since) =>
      run.all("save", server).filter((it) => +since <= it.event && it.event < event).length ===
      countOf(count),
  ],
  [
    /has applied (?:no entries|entries only up to (.+)) since it last started/,
    ({ run, server }, position) => {
      const boot = run.bootOf(server);
      const last = run
        .all("apply", server)
        .findLast((it) => it.event >= boot && !it.detail.isKilled);
      return position ? last && isAt(last.detail, position) : !last;
    },
  ],
];

/** Keeps the first request of each candidate in each term. */
const campaigns = (requests: readonly Packet[]) =>
  [...new Map(requests.toReversed().map((it) => [`${it.server} ${termOf(it)}`, it])).values()].sort(
    (a, b) => a.event - b.event,
  );

/** Returns the time from each packet to the next one with the same key. */
function gaps(packets: readonly Packet[], keyOf: (packet: Packet) => unknown): number[] {
  const last = new Map<unknown, number>();
  return packets.flatMap((it) => {
    const gap = it.atMs - (last.get(keyOf(it)) ?? Number.NaN);
    last.set(keyOf(it), it.atMs);
    return Number.isNaN(gap) ? [] : gap;
  });
}

const isQuantile = (time: string | undefined, values: number[], share: number) =>
  !time || isAbout(time, values.sort((a, b) => a - b)[Math.floor(values.length * share)]!);

/** These sentences are about the whole cluster. */
export const clusterCounts: readonly Predicate[] = [
  [
    RegExp(
      `servers started elections within (\\d) ms of each other in (\\d+) of (\\d+) terms ${period}`,
    ),
    ({ run }, ms, split, terms, time) =>
      run.holdsInLast(time, voteRequests(run), (found) => {
        const starts = campaigns(found);
        const isSplit = (term: number) =>
          gaps(
            starts.filter((it) => termOf(it) === term),
            termOf,
          )[0]! <= +ms;
        return termsOf(found).length === +terms && termsOf(found).filter(isSplit).length === +split;
      }),
  ],
  [
    RegExp(
      `${period}, servers often started their next election within (.+?s), but ` +
        "(?:a reply took about (.+?s))?(?: and )?(?:heartbeats were about (.+s) apart)?",
    ),
    ({ run }, time, election, reply, heartbeat) => {
      const replyMs = new Map(run.all("reply").map((it) => [run.requestOf(it), it.atMs]));
      return run.holdsInLast(time, run.all("request"), (sent) => {
        const starts = campaigns(sent.filter((it) => isRpc(it, "RequestVote")));
        const appends = sent.filter((it) => isRpc(it, "AppendEntries"));
        const waits = sent.flatMap((it) => (replyMs.has(it) ? replyMs.get(it)! - it.atMs : []));
        return (
          isQuantile(
            election,
            gaps(starts, (it) => it.server),
            0.25,
          ) &&
          isQuantile(reply, waits, 0.5) &&
          isQuantile(
            heartbeat,
            gaps(appends, (it) => `${it.detail.peer} ${termOf(it)}`),
            0.5,
          )
        );
      });
    },
  ],
  [
    /the cause is unknown, because (messages|replies) such as #(\d+) .*/,
    ({ run }, kind, event) =>
      [
        ...run.all("request"),
        ...run.all("arrival"),
        ...run.all("answer"),
        ...run.all("reply"),
      ].some(
        (it) =>
          it.event === +event &&
          (kind === "replies" ? !run.requestOf(it) : it.detail.readAs === "unreadable"),
      ),
  ],
];
