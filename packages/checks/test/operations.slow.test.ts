// Compares the choice of an operation with a simple service, in which the guilty one is known.
import { describe, expect, it } from "vitest";
import type {
  Attempt,
  Operation,
  Progress,
  ServiceHistory,
} from "../../timeline/src/service-history.ts";
import { EntryLinker } from "../src/operations/linker.ts";
import { laterRows } from "../src/operations/rows.ts";
import { tell } from "../src/operations/story.ts";
import { anomalyBehind } from "../src/operations/wrong-results.ts";

type Fault = "appliedTwice" | "neverCommitted" | "noEffect";

const replica = { name: "S0", group: "the cluster", numbers: { server: 0 } };

/** Runs overlapping operations with retries and repeated values. One append gets the fault. */
function simulate(seed: number, fault?: Fault) {
  let state = seed;
  const random = (count: number) => {
    state = (state * 48271) % 2147483647;
    return state % count;
  };
  let order = 0;
  const step = () => ({ order: ++order, event: order, atMs: order, replica });
  const linker = new EntryLinker();
  const operations: Operation[] = [];
  const progress: Progress[] = [];
  let stored = "";

  function* run(access: Operation["access"], value?: string, own?: Fault) {
    const client = `client ${operations.length}`;
    const call = { client, call: access, access, key: "k", value };
    const operation: Operation = { ...call, begin: step(), attempts: [] };
    operations.push(operation);
    const count = own === "appliedTwice" ? 2 : 1 + random(3);
    let result = "";
    for (let i = 0; i < count; i++) {
      yield;
      const attempt: Attempt = { sent: step(), target: replica, proposals: [], entries: [] };
      operation.attempts.push(attempt);
      const index = progress.length + 1;
      linker.propose({ ...step(), index }, { content: client }, { operation, attempt });
      const isNew = own === undefined ? i === 0 : own === "appliedTwice";
      const change = isNew && value !== undefined ? { ...step(), text: "wrote" } : undefined;
      if (change) stored = access === "put" ? value! : stored + value;
      const content = own === "neverCommitted" ? "no-op" : client;
      const applied = step();
      progress.push({ ...applied, kind: "apply", index });
      const effectOn = () => ({ change, isObserved: true });
      linker.apply(index, { content }, { step: applied, effectOn });
      result = stored;
      attempt.answer = { ...step(), text: "OK" };
      yield;
      attempt.end = { ...step(), text: i === count - 1 ? "OK" : undefined };
    }
    operation.reply = {
      ...step(),
      outcome: "done",
      text: "",
      ...(access === "read" && { value: result }),
    };
  }

  const waiting = Array.from({ length: 30 }, (_, i) => {
    if (i === 15) return run("append", "(guilty)", fault);
    const access = (["read", "put", "append", "append"] as const)[random(4)]!;
    return run(access, access === "read" ? undefined : `(${random(5)})`);
  });
  while (waiting.length > 0) {
    const chosen = random(Math.min(waiting.length, 3));
    const { done } = waiting[chosen]!.next();
    if (done) waiting.splice(chosen, 1);
  }
  Array.from(run("read"));
  linker.link(operations);
  return { operations, progress, endMs: order };
}

const seeds = Array.from({ length: 100 }, (_, i) => i + 1);

it("blames nothing in a correct service, whichever result a test rejects", () => {
  for (const seed of seeds) {
    const history = simulate(seed);
    const blamed = history.operations.flatMap((it) => anomalyBehind(history, [it])?.kind ?? []);
    expect(blamed, `seed ${seed}`).toEqual([]);
  }
});

it.each<Fault>(["appliedTwice", "neverCommitted", "noEffect"])("finds the write for %s", (kind) => {
  for (const seed of seeds) {
    const history = simulate(seed, kind);
    const anomaly = anomalyBehind(history, history.operations.slice(-1));
    expect([anomaly?.kind, anomaly?.operation.value], `seed ${seed}`).toEqual([kind, "(guilty)"]);
  }
});

describe("a put that S1 has lost", () => {
  const reader = { ...replica, name: "S1", numbers: { server: 1 } };
  const at = (order: number, where = reader) => ({
    order,
    event: order,
    atMs: order,
    replica: where,
  });
  const on = (kind: Progress["kind"], order: number, index?: number) => ({
    ...at(order),
    kind,
    index,
  });

  function operation(begin: number, result: string | undefined, where = reader): Operation {
    const end = { ...at(begin + 2, where), text: result ?? "OK" };
    const attempt = {
      sent: at(begin),
      target: where,
      proposals: [],
      entries: [],
      answer: end,
      end,
    };
    const call = result === undefined ? "Put" : "Get";
    return {
      ...{ client: "C", call, key: "k", begin: at(begin), attempts: [attempt] },
      ...(result === undefined ? { access: "put", value: "v" } : { access: "read" }),
      reply: { ...end, outcome: "done", value: result },
      hasAllEntries: true,
    };
  }

  /** The put is entry 5. S1 answers a read without it at 52. */
  function historyOf(progress: readonly Progress[], isAcknowledged = true): ServiceHistory {
    const put = operation(1, undefined, replica);
    if (!isAcknowledged) put.reply = { ...put.reply!, outcome: "unknown" };
    const applies = progress.filter(({ kind, index }) => kind === "apply" && index === 5);
    const entry = { group: replica.group, index: 5 };
    put.attempts[0]!.entries.push({
      ...entry,
      applies: applies.map((it) => ({ ...it, isObserved: false })),
    });
    const operations = [put, operation(40, "v", replica), operation(50, "")];
    return { operations, progress, endMs: 60, hidesApplies: applies.length === 0 };
  }

  function storyOf(history: ServiceHistory) {
    const { story, leads } = tell(history, anomalyBehind(history, history.operations)!);
    return {
      ...story,
      rows: story.steps.map(({ text }) => text),
      leads: leads.map((it) => it.event),
    };
  }

  const killed = [on("apply", 10, 5), on("stop", 11), on("start", 12), on("apply", 13, 5)];
  const restarts = [on("stop", 20), on("start", 21), on("apply", 22, 5), on("apply", 23, 6)];

  it("is told by the first and the last apply on S1, and the kill after the first", () => {
    expect(storyOf(historyOf([...killed, ...restarts]))).toMatchObject({
      rows: [
        "S1 applied it as entry 5",
        "S1 went down before its next entry",
        "S1 applied it again as entry 5",
        "S1 answered Get with ",
      ],
      leads: [22, 10, 52],
    });
  });

  it("counts if it was only read, and leads to a later snapshot first", () => {
    const { sentence, leads } = storyOf(historyOf([...killed, on("snapshot", 30, 9)], false));
    expect(sentence).toBe(
      "C's Put had been read, but S1 answered Get without it, after it had got a snapshot",
    );
    expect(leads[0]).toBe(30);
  });

  it("is told by its commit if applies are out of sight", () => {
    const { rows } = storyOf(
      historyOf([on("commit", 2, 4), on("commit", 9, 7), on("commit", 10, 8)]),
    );
    expect(rows).toEqual(["S1 learned that it is committed as entry 5", "S1 answered Get with "]);
  });

  it("blames an acknowledgement long before the commit", () => {
    const { sentence } = storyOf(historyOf([on("commit", 51, 7)]));
    expect(sentence).toBe("C's Put was answered by S0, which had not applied it");
  });

  it("has each kill and start in the answer of logs", () => {
    const history = historyOf([...killed, ...restarts]);
    const events = laterRows(history, history.operations[0]!).map(({ step }) => step.event);
    expect(events).toEqual([11, 12, 20, 21]);
  });
});
