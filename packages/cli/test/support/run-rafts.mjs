// The worker thread of `runAll` in rafts.ts.
import { loadEngine } from "../../../typescript/dist/workers/engine.js";
import { loadSubject } from "../../../typescript/dist/workers/subject.js";

const engine = loadEngine();
const settings = { clock: "virtual" };

const builtIn = loadSubject({ settings }, engine);
let last = {};

/**
 * Loads a Raft, and keeps it until another one is requested, so that V8 does not compile it again.
 * Only the last one is kept, because scripts with the same name share a source map.
 */
function load(raft) {
  if (raft === undefined) return builtIn;
  const key = JSON.stringify(raft);
  if (last.key !== key) last = { key, subject: loadSubject({ raft, settings }, engine) };
  return last.subject;
}

export default async function run({ raft, jobs, settings: given }) {
  const subject = await load(raft);
  const results = [];
  for (const job of jobs) results.push(await subject.run(job, given));
  return results;
}
