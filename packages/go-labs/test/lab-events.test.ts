// What the host infers from a lab's reports: the events of part X, and the race in the tester.
import type { RequiredEvent } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { failureWith, flat } from "../../results/test/flat-failure.ts";
import { PlanEvents } from "../src/plans/events.ts";
import { RaftReports } from "../src/raft-reports.ts";

/**
 * Plays a script on S0 of three servers. A number delivers that index, `s4` a snapshot, and `old:4`
 * a command of the killed instance. `boot` starts S0, `up` completes that start, and `restart`
 * kills it and does both. Other words are steps of a plan.
 */
function play(script: string): RaftReports {
  const reports = new RaftReports(() => {});
  reports.planEvents = new PlanEvents();
  const send = (...report: readonly unknown[]) => reports.take(JSON.stringify(report), 0);
  let address = 0;
  const boot = (server: number) => {
    address += 10;
    const ends = [0, 1, 2].map((to) => address + to);
    for (const [to, end] of ends.entries()) send("connect", end, `${to}`);
    send("make", server, address, address + 1, ...ends);
    send("made", address, address + 2);
  };
  const deliver = (channel: number, index: string) =>
    send("received", channel, Number(index), index, false, true);
  for (const server of [2, 1, 0]) boot(server);
  send("service");
  for (const word of script.replaceAll("restart ", "kill boot up ").split(" ")) {
    if (/^\d+$/.test(word)) deliver(address + 1, word);
    else if (/^s\d+$/.test(word)) send("snapshot", address + 1, Number(word.slice(1)));
    else if (word.startsWith("old:")) deliver(address - 9, word.slice("old:".length));
    else if (word === "kill") send("stop", "0");
    else if (word === "boot") boot(0);
    else if (word === "up") send("service");
    else if (word === "failed") send("failed");
    else send("plan", "step", 0, word);
  }
  expect(reports.fault).toBeUndefined();
  return reports;
}

describe("the events of part X", () => {
  it.each<[RequiredEvent, string, string]>([
    ["snapshotsReceived", "1 2 s5", "1 2 3 restart s2 3"],
    ["snapshotsRestored", "1 2 3 restart 3", "1 2 3 restart 1 2 3"],
    ["snapshotsRestored", "1 2 3 restart s2", "1 2 3 restart s5 6"],
    ["crashesAtSaves", "restartAfterSave:0:1 wait:9 kill", "restartAfterSave:0:1 crash:all kill"],
    ["crashesAtSaves", "restartBeforeSave:all:2 kill", "restartBeforeSave:12:2 kill"],
    ["slowApplies", "slowService:0:50 1", "slowService:0:50 calm 1"],
    ["restarts", "restart 1", "kill"],
    ["faults", "holdRequests:0:1", "wait:9"],
  ])("count %s in '%s', but not in '%s'", (event, present, absent) => {
    const countIn = (script: string) => play(script).planEvents!.counts([event], [])[0]!.count;
    expect([countIn(present), countIn(absent)]).toEqual([1, 0]);
  });

  it("are unknown if the reports lack their input", () => {
    const gap = { inputs: ["entries"], reason: "the entries have no Term" } as const;
    expect(new PlanEvents().counts(["tailsOverwritten", "restarts"], [gap])).toEqual([
      { event: "tailsOverwritten", count: 0, whyUnobserved: gap.reason },
      { event: "restarts", count: 0 },
    ]);
  });
});

describe("apply out of order at index 3", () => {
  const cause = "server # apply out of order #";
  const failure = { kind: "failed", cause, id: { message: cause } } as const;
  const diagnose = (script: string, server = 0) =>
    play(script).testerDeliveries.diagnose(
      failureWith({ ...failure, reason: `server ${server} apply out of order 3` }),
    );

  it.each([
    ["the killed instance delivers it", "1 2 restart old:3", "killed"],
    ["the tester is slow to record it", "1 2 3 restart 1", "killed"],
    ["it follows the killed instance's snapshot", "s2 restart old:3 old:4", "killed"],
    ["the tester has not yet registered the successor", "1 kill boot 1 2 up 3", "restarted"],
  ])("is the tester's race if %s", (_, script, instance) => {
    const { knownBug, id, formerly } = flat(diagnose(script));
    expect([knownBug?.name, id?.check]).toEqual(["tester-restart-race", `${instance}-instance`]);
    expect(formerly).toMatchObject([{ cause, id: failure.id }]);
  });

  it.each([
    ["skips an index", "1 3"],
    ["skips an index after a restart", "1 2 3 restart 1 3"],
    ["resumes after a restart where it was", "1 2 3 restart 3"],
    ["resumes where it was, and is then restarted again", "1 2 restart 3 restart 1"],
    ["resumes although a killed instance delivers", "1 2 restart old:3 3"],
    ["skips an index in its killed instance", "1 restart old:3"],
    ["delivers a snapshot that the tester may refuse", "1 2 3 restart s2 3"],
    ["has delivered it long before the restart", "1 2 3 4 restart 1 2 3"],
    ["restarts only after the failure", "1 2 3 failed restart 1"],
  ])("is not the race if the server %s", (_, script) => {
    expect(diagnose(script)).toMatchObject({ ...failure, id: { message: cause } });
    expect(diagnose(script).findings.knownBug).toBeUndefined();
  });

  it("is not the race if another server has restarted", () => {
    expect(diagnose("1 2 restart old:3", 1).findings.knownBug).toBeUndefined();
  });
});
