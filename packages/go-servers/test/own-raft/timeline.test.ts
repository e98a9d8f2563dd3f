import { stateAt } from "@raft-stress/timeline";
import { expect, it } from "vitest";
import { CheckPass } from "../../../go/src/raft/observer/check-pass.ts";
import { eventNumbering } from "../../../go/src/recorder/event-numbering.ts";
import { formed, type WrittenStates } from "../../../go/test/support/written-states.ts";
import { EventSequence } from "../../src/event-sequence.ts";
import { ClusterRecorder } from "../../src/record.ts";
import { ServerTimeline } from "../../src/server-timeline.ts";

/** The window of the timeline has only the last event. */
function timelineOf(run: WrittenStates, { hasCodeHooks }: { hasCodeHooks: boolean }) {
  const { record } = new ClusterRecorder();
  const sequence = new EventSequence({ record, steps: [], plan: "cluster:3", endMs: 99 }, true);
  const settings = { reading: formed().reading(), servers: 3, skippedInvariants: [] };
  new CheckPass(settings, sequence).advance(run.reports.all);
  const last = sequence.moments.length;
  const numbering = eventNumbering(sequence.moments, [], record.processes);
  const timeline = new ServerTimeline({ windows: [[last, last]] }, numbering);
  return timeline.finish(sequence.finish(undefined)!, hasCodeHooks);
}

it("has the whole state in a late window of a run without code hooks", () => {
  const timeline = timelineOf(formed().update(0, { log: [1, 1] }), { hasCodeHooks: false });
  const [leader] = stateAt(timeline, timeline.entries.length - 1);
  expect(leader?.fields.Raft).toMatchObject({ currentTerm: 1, log: [{ Term: 1 }, { Term: 1 }] });
});

it("says whose event the first reading after a restart is", () => {
  const { entries } = timelineOf(formed().start(1), { hasCodeHooks: true });
  expect(entries.at(-1)).toMatchObject({ server: 1, content: "has created its Raft" });
});
