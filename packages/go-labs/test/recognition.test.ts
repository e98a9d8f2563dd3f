import { rpcKinds } from "@raft-stress/checks/invariants";
import { describe, expect, it } from "vitest";
import { gapLine } from "../src/gaps.ts";
import { isNameList } from "../src/names.ts";
import { inferenceLine, withAdvice } from "../src/recognition/advice.ts";
import { confirmed, type ListedCall } from "../src/recognition/confirm.ts";
import type { Field, Handler } from "../src/recognition/handlers.ts";
import { layoutOf } from "../src/recognition/layout.ts";
import { recognise } from "../src/recognition/recognise.ts";

/**
 * Reads fields such as `A`, `A=rf.me`, `Ok:bool`, `Log:list/Term`, `Err/No=0/OK=1` and, for a
 * promoted one, `^Header.Term`.
 */
function fields(text: string): Field[] {
  return (text.match(/\S+/g) ?? []).map((word) => {
    const [head, ...more] = word.split("/");
    const [, mark, path, kind = "number", value] = /^(\^?)([\w.]+)(?::(\w+))?(?:=(.*))?/.exec(
      head!,
    )!;
    const isPromoted = mark !== "" || !path!.includes(".");
    const details =
      kind === "list"
        ? { entry: fields(more.join(" ")) }
        : { constants: Object.fromEntries(more.map((each) => each.split("="))) };
    return { path, kind, isPromoted, assigned: value && [value], ...details } as Field;
  });
}

const handler = (method: string, request: string, reply: string): Handler => ({
  method,
  request: { type: `${method}Args`, fields: fields(request) },
  reply: { type: `${method}Reply`, fields: fields(reply) },
});

const vote = (request = "Term LastLogIndex LastLogTerm", reply = "Term VoteGranted:bool") =>
  handler("RequestVote", request, reply);
const usualAppend = "Term LeaderId PrevLogIndex PrevLogTerm Entries:list/Term LeaderCommit";
const append = (request = usualAppend, reply = "Term Success:bool") =>
  handler("AppendEntries", request, reply);
const snapshot = (request: string) => handler("InstallSnapshot", `Term ${request}`, "Term");

/** Returns what was not found by the runtime's own names. */
function unusual(handlers: Handler[], names?: string): string {
  return recognise(handlers, names)
    .rpcs.flatMap(({ method, kind, basis, readings }) => [
      ...(basis === "usual" ? [] : [`${basis} ${kind}=${method}`]),
      ...readings
        .filter((each) => each.basis !== "usual")
        .map((it) => `${it.basis} ${it.role}=${[it.field.path, ...(it.yes ?? [])].join(":")}`),
    ])
    .join(", ");
}

it("leaves a lab with the usual names to the runtime, and runs no test for it", async () => {
  const { rpcs } = recognise([
    vote("CandidateTerm LastIdx Last_Term", "ReplyEpoch Granted:bool"),
    handler("AE", "Term PreLogIdx PreviousTerm Logs:list/LogTerm CommitIndex", "Success:bool"),
    handler("RequestPreVote", "Epoch", "Ok:bool"),
  ]);
  expect(layoutOf(rpcs)).toBe("");
  await confirmed(rpcs, ["TestBasicAgree2B"], () => expect.unreachable());
});

it.each([
  [vote("^Head.Term LastLogIndex LastLogTerm"), "certain Term=Head.Term"],
  [
    snapshot("Snapshot.Meta.Index Snapshot.Meta.Term"),
    "certain LastIncludedIndex=Snapshot.Meta.Index, certain LastIncludedTerm=Snapshot.Meta.Term",
  ],
  [
    snapshot("LastLogIndex LastLogTerm Offset"),
    "named LastIncludedIndex=LastLogIndex, named LastIncludedTerm=LastLogTerm",
  ],
  [
    vote("Term A=rf.log[n].Term B=rf.me C=len(rf.log)-1"),
    "named LastLogIndex=C, named LastLogTerm=A",
  ],
  [vote("Term From A B"), "placed LastLogIndex=A, placed LastLogTerm=B"],
  [vote("Term A B C"), "guess LastLogIndex=A, guess LastLogTerm=B"],
  [vote("Term CandidateId"), ""],
  [
    append("Term PrevLogIndex PrevLogTerm LeaderCommit Batch.Items:list/Index/Team=rf.currentTerm"),
    "named Entries=Batch.Items, named Term=Team",
  ],
  [append(undefined, "Stale:bool Appended:bool"), "named Result=Appended"],
  [append(undefined, "Flag:bool XLen"), "placed Result=Flag"],
  [append(undefined, "A:bool B:bool"), "guess Result=A"],
  [append(undefined, "Err/Rejected=0/Matched=1/TermNotMatched=2"), "named Result=Err:Matched"],
  [append(undefined, "Err/Rejected=0/Matched=1/Duplicate=2"), "guess Result=Err:Matched"],
  [vote(undefined, "Is/VoteNone=0/VoteOk=1/AlreadyVoted=2"), "named Result=Is:VoteOk"],
  [vote(undefined, "Is/VoteNone=0/VoteOk=1/HasVoted=2"), "guess Result=Is:VoteOk:HasVoted"],
  [vote(undefined, "Answer:bool HasVoted:bool"), "placed Result=HasVoted"],
  [append(undefined, "Rejected:bool"), "placed Result=Rejected:false"],
  [
    append("Term Entries:list/Term CommitIndex EndTerm TailIndex=next-1 TailTerm EndIndex"),
    "named PrevLogIndex=TailIndex, named PrevLogTerm=TailTerm",
  ],
])("reads the fields of a message: %#", (rpc, expected) => {
  expect(unusual([rpc])).toBe(expected);
});

it("recognises a method by its fields, unless another one is that RPC", () => {
  const ask = (method: string) => handler(method, "Term LastIndex LastTerm", "Granted:bool");
  const image = handler("Send", "Term SnapshotIndex SnapshotTerm Data:bytes", "");
  expect(unusual([ask("Ask"), image])).toBe("placed 1=Ask, placed 3=Send");
  expect(unusual([ask("Ask"), ask("Poll")])).toBe("guess 1=Ask, guess 1=Poll");
  expect(unusual([ask("Poll"), vote(), append(), handler("Heartbeat", "Term", "")])).toBe("");
});

it("infers nothing if the calls of two methods cannot be told apart", () => {
  const answer = handler("AppendEntriesResponse", "Term MatchPos LastTerm", "");
  expect(unusual([append(), answer])).toBe(
    "guess PrevLogIndex=MatchPos, guess PrevLogTerm=LastTerm",
  );
});

describe("--go-names", () => {
  it("wins over the usual names, and reaches nested fields and values", () => {
    const rpc = append(`${usualAppend} Head.Safe`, "Success:bool Code/Done=7");
    const names = "LeaderCommit=Head.Safe,Success=Code:Done:9";
    expect(unusual([rpc], names)).toBe(
      "certain LeaderCommit=Head.Safe, certain Result=Code:Done:9",
    );
    expect(layoutOf(recognise([rpc], names).rpcs)).toContain("Reply accepted=\t7\t9\t");
  });

  it("gives a name that means two things to the more specific one", () => {
    expect(
      unusual(
        [vote("Term LastIndex Now"), handler("InstallSnapshot", "Now", "")],
        "Term=Now,LastLogTerm=Now",
      ),
    ).toBe("certain LastLogTerm=Now, certain Term=Now");
  });

  it("leaves the usual names of a message that it is not meant for", () => {
    const rpc = vote("Term LastIndex LastTerm Tail.Epoch", "VoteGranted:bool Ok:bool");
    expect(unusual([rpc], "Term=Epoch,Success=Ok")).toBe("");
  });

  it("warns about a pair without effect", () => {
    expect(recognise([append()], "Term=Epoch,Term=Term,Success=LeaderId").unused).toEqual([
      "--go-names Term=Epoch has no effect: the lab has no method or field Epoch",
      expect.stringContaining("Success=LeaderId has no effect: LeaderId is in another message"),
    ]);
  });

  it("has a syntax", () => {
    expect(["Term=A.B", " Success = Err:OK:1 ", "Success=Err:"].every(isNameList)).toBe(true);
    expect(["Term=a", "Term=A.", "Epoch=Term", "Term=A,"].some(isNameList)).toBe(false);
  });
});

describe("an inference", () => {
  const { requestVote, appendEntries } = rpcKinds;
  const call = (
    kind: ListedCall["kind"],
    [term, index, logTerm, commit]: [number, number, number, number?],
    terms?: number[],
    isGranted = true,
  ): ListedCall => {
    const from = term === 1 ? 2 : 0;
    return { kind, from, to: 1, term, index, logTerm, terms, commit, isGranted };
  };
  const basic = [
    call(requestVote, [1, 0, 0]),
    ...[0, 1, 2].map((index) => call(appendEntries, [1, index, Math.min(index, 1), index], [1])),
  ];
  const rejoin = [
    ...basic,
    call(requestVote, [2, 3, 1]),
    call(appendEntries, [2, 3, 1, 2], [2], false),
  ];

  /** `misread` changes the requests as a wrong inference would. */
  async function afterRuns(rpc: Handler, misread = (_: ListedCall) => ({})) {
    const recognition = recognise([vote(), rpc]);
    const tests = ["TestBasicAgree3B", "TestRejoin3B"];
    const ran: string[] = [];
    const rpcs = await confirmed(recognition.rpcs, tests, async ({ test }) => {
      ran.push(test);
      const calls = test === tests[0] ? basic : rejoin;
      return calls.map((it) => (it.kind === appendEntries ? { ...it, ...misread(it) } : it));
    });
    return [ran.length, inferenceLine({ ...recognition, rpcs })?.split(": ")[1]];
  }

  const named = append("Term BeforeIndex BeforeTerm Entries:list/Term Safe=rf.commitIndex");
  const position = "PrevLogIndex=BeforeIndex,PrevLogTerm=BeforeTerm";

  it("is confirmed by a run without faults", async () => {
    expect(await afterRuns(named)).toEqual([1, `${position},LeaderCommit=Safe`]);
  });

  it.each<[string, (it: ListedCall) => object, string]>([
    ["swapped", (it) => ({ index: it.logTerm, logTerm: it.index }), "LeaderCommit=Safe"],
    ["off by one", (it) => ({ index: it.index + 1 }), "LeaderCommit=Safe"],
    ["the end of the log", (it) => ({ commit: it.index + 1 }), position],
  ])("is dropped if a number is %s", async (_, misread, left) => {
    expect((await afterRuns(named, misread))[1]).toBe(left);
  });

  it("of a result that is yes by default needs a stale request that is refused", async () => {
    const { rpcs } = recognise([vote(), append(undefined, "Err/OK=0/Rejected=1")]);
    const basisWith = async (...results: boolean[]) => {
      const stale = results.map((isGranted) => ({ ...basic[3]!, to: 0, isGranted }));
      const [, rpc] = await confirmed(rpcs, ["TestRejoin"], async () => [...rejoin, ...stale]);
      return rpc!.readings.at(-1)!.basis;
    };
    const found = await Promise.all([basisWith(), basisWith(false), basisWith(false, true)]);
    expect(found).toEqual(["guess", "named", "guess"]);
  });

  it("from a type alone needs values that no other field would have", async () => {
    const flag = append(undefined, "Flag:bool");
    expect(await afterRuns(flag)).toEqual([2, "Success=Flag"]);
    expect(await afterRuns(flag, () => ({ isGranted: true }))).toEqual([2, undefined]);
    expect(await afterRuns(flag, () => ({ isGranted: false }))).toEqual([1, undefined]);
  });
});

it("gives one complete option for renamed fields, and none for those that are not written", () => {
  const gaps = [
    { inputs: ["votes"], reason: "", method: "RequestVote" },
    { inputs: ["appends", "allRequests"], reason: "", method: "AppendEntries" },
  ] as const;
  const lines = (...handlers: Handler[]) =>
    withAdvice(gaps, recognise(handlers, "Term=Epoch")).map(gapLine);
  const unclear = vote("Epoch LastIndex LastTerm", "A:bool B:bool");
  expect(lines(unclear, append("Epoch C D Entries:list/Epoch E F"))).toEqual([
    "some names in the RPCs were not recognised, so 9 invariants are off. If this is what they " +
      "mean, pass --go-names Term=Epoch,VoteGranted=A,PrevLogIndex=C,PrevLogTerm=D,LeaderCommit=E",
  ]);
  expect(lines(unclear, append("Epoch LeaderId"))[1]).toMatch(
    /^AppendEntries has no PrevLogIndex, PrevLogTerm, Entries or LeaderCommit yet; [^.]*$/,
  );
});
