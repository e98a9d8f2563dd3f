// For each complaint of a test, what its check has seen.

import { ownFrames } from "../../../verdict/frames.ts";
import type { Note } from "../../notes/notes.ts";
import { type Clues, type Evidence, from, together } from "../slice/clues.ts";
import { methodOf } from "../slice/story.ts";
import { indexOf } from "../slice/values.ts";
import { begins } from "../slice/weights.ts";
import { applyText } from "../words/steps.ts";
import { answerTo } from "./answers.ts";
import type { Complaint } from "./complaints.ts";
import { sameIndex } from "./damage.ts";
import { contradictionIn } from "./history.ts";
import { requestsIn } from "./operations.ts";
import { wrongCount } from "./puts.ts";
import { labelOf, ofDelivery, ofTrace, otherCommand, unsaved } from "./raft.ts";
import { unfinished } from "./retries.ts";
import { whereTimeGoes } from "./slowness.ts";
import { largestField, lastCompaction, rolledBack, unreadSnapshot } from "./snapshots.ts";
import { senders, silence, stalled, withoutTrace } from "./standstill.ts";
import { whoIsStuck } from "./stuck.ts";
import { withoutEffect } from "./writes.ts";
import { wrongValue } from "./wrong-values.ts";

export function cluesFor(complaint: Complaint, evidence: Evidence): Clues {
  const { story, entries, crash } = evidence;
  const requests = requestsIn(story);
  const damage = () => together(sameIndex(story), unreadSnapshot(story), rolledBack(story));
  switch (complaint.kind) {
    case "violation":
      return ofViolation(evidence);
    case "outOfOrder":
    case "otherCommand":
      return ofCommand(evidence, complaint.server, complaint.index);
    case "noProgress":
    case "noAnswer": {
      const traced = ofTrace(evidence);
      const waits = silence(story, traced.shown?.map(({ note }) => note) ?? []);
      if (waits.shown) return together(ofTrace(evidence, true), waits);
      const pending = unfinished(story, requests);
      const stuck = whoIsStuck(evidence, !!pending.facts?.length);
      const isKnown = evidence.failure.explanation || pending.facts?.length;
      const seen = complaint.kind === "noProgress" && !isKnown ? withoutTrace(evidence) : {};
      // An applier that waits for entries is a result of the standstill, not its cause.
      if (seen.shown?.length && stuck.isIdle) return seen;
      if (stuck.steps?.length) {
        // The messages show only what follows from that, so it is the first thing to say.
        const [sentence, ...facts] = [...stuck.facts!, ...(pending.facts?.slice(0, 1) ?? [])];
        if (stuck.isIdle) return { ...stuck, facts: [sentence!, ...facts] };
        return { ...stuck, sentence: `${sentence}.`, facts };
      }
      // The operations go on, so the test has only run out of time.
      if (!isKnown) return whereTimeGoes(requests, entries);
      const { part } = evidence.failure.explanation?.stalled ?? {};
      // Then the requests are in order.
      const isBeyond = part === "commitIndex" || part === "lastApplied";
      return together(isBeyond ? ofTrace(evidence, true) : traced, stalled(evidence), pending);
    }
    case "tooManyRpcs":
    case "tooManyBytes":
    case "tooManyIdleRpcs":
      return senders(story);
    case "tooSlow":
      return whereTimeGoes(requests, entries);
    case "notTrimmed": {
      const stuck = whoIsStuck(evidence);
      return stuck.steps?.length && !stuck.isIdle ? stuck : lastCompaction(story);
    }
    case "unwantedSnapshot":
      return from(story.all("snapshot").at(-1));
    case "largeSnapshot":
      return largestField(story);
    case "notLinearizable":
      return together(damage(), contradictionIn(story, requests, evidence.startMs));
    case "wrongCount":
      return together(damage(), wrongCount(story, requests));
    case "wrongValue":
      return together(damage(), wrongValue(story, requests, complaint.wrong));
  }
  if (crash && ownFrames(crash[1].frames).length > 0) return ofCrash(evidence, crash);
  // The tester's goroutine that receives from applyCh has rejected a message.
  const received = crash && story.ofGoroutine({ process: crash[0], goroutine: crash[1].id }).at(-1);
  if (received?.kind === "apply") return ofDelivery(story, received, /^(?:Command|Snapshot)$/, 0);
  // Testers have many words for something that has not happened.
  const stuck = whoIsStuck(evidence);
  if (stuck.steps?.length) return stuck;
  const damaged = damage();
  if (damaged.facts?.length) return damaged;
  // A test checks what it has been told last.
  const last = story.notes.findLast(
    (note) =>
      (note.kind === "end" && !note.server) ||
      (note.kind === "start" && note.callers.some(({ file }) => file.endsWith("_test.go"))),
  );
  const pending = unfinished(story, requests);
  if (pending.facts?.length || last === undefined || last.atMs < story.endMs - 1000) return pending;
  if (last.kind === "start") return last.leads ? from(last) : {};
  const operation = requests.operations.findLast(({ end }) => end === last);
  const change = requests.operations.findLast(({ end }) => end?.results.length === 0);
  return together(
    { values: operation?.begin.args ?? [] },
    change && change !== operation ? withoutEffect(story, change, operation) : {},
    answerTo(story, operation, 0),
  );
}

function ofViolation(evidence: Evidence): Clues {
  const { symptom, server: me } = evidence.failure;
  const server = labelOf(evidence, symptom?.server ?? me);
  const lost = symptom?.kind === "writeAhead" ? unsaved(evidence, symptom.server ?? me) : {};
  const differs = symptom?.kind === "stateMachineSafety" && server;
  return together(
    lost,
    differs ? otherCommand(evidence.story, server, symptom.index!) : {},
    ofTrace(evidence, !!lost.facts?.length),
  );
}

/** The tester has rejected an ApplyMsg. */
function ofCommand(evidence: Evidence, me: number, index: number): Clues {
  const { story, failure } = evidence;
  const server = labelOf(evidence, me);
  if (failure.explanation || server === undefined) return ofTrace(evidence);
  const applied = story
    .of(server)
    .findLast((note): note is Note<"apply"> => note.kind === "apply" && indexOf(note) === index);
  return together(
    otherCommand(story, server, index),
    applied && ofDelivery(story, applied, /^Command$/, 0),
  );
}

/** The statement that has crashed has no note, so one is made up from its stack. */
function ofCrash({ story }: Evidence, [process, crashed]: NonNullable<Evidence["crash"]>): Clues {
  // The tester goes on for a while after the crash of a server's process.
  const end = story.notes.findLast((note) => note.process === process);
  const last = story.ofGoroutine({ process, goroutine: crashed.id }).at(-1);
  const server = crashed.server ?? last?.server;
  if (end === undefined || !server) return {};
  const { position, event, atMs } = end;
  const callers = ownFrames(crashed.frames);
  const at = { position: position + 1, event, atMs, process, goroutine: crashed.id, server };
  // A helper such as `term(index)` fails for what its callers have given it.
  const starts = callers.slice(0, 2).map((_, depth) => {
    const note: Note = { ...at, kind: "leave", callers: callers.slice(depth) };
    return { note, distance: begins.earlier * depth };
  });
  const occasion = story.occasionOf(starts[0]!.note);
  const rpc = story.rpcOf(occasion);
  const side = occasion?.kind === "handle" ? "in" : "after a reply to";
  const inRpc = rpc ? ` ${side} ${methodOf(rpc)}` : "";
  const when = occasion?.kind === "apply" ? ` at ${applyText(occasion)}` : inRpc;
  const text = `${story.name(server)} failed${when}`;
  return { starts, shown: [{ note: starts[0]!.note, text }] };
}
