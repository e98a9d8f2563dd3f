// node trace-of-log.mjs LOG FILE: writes the messages and states in the timeline of a log to FILE,
// with the typed details that `logs --json` has only as text.
import { writeFileSync } from "node:fs";
import { loggedRun } from "../../../dist/debugging/of-log.js";
import { completeOptions } from "../../../dist/options/complete.js";
import { openRequest } from "../../../dist/running/open-session.js";
import { logRequest, readHeader } from "../../../dist/sessions/replay/log-request.js";

const [log, file] = process.argv.slice(2);
const header = readHeader(log);
const request = await logRequest(header, completeOptions([], "logs"), log);
const opened = await openRequest({ ...request, replayedLog: log });
const run = await loggedRun(header, opened, new AbortController().signal);
const topics = "SEND RECV ANSW REPL DROP PROP APPL CMIT SNAP PERS DISK TEST FAIL".split(" ");
const { entries, cutAt } = await run.record({ windows: [], query: { topics } });
await run.close?.();
if (cutAt !== undefined) throw new Error(`the timeline of ${log} ends at event ${cutAt}`);
const typed = entries.filter((it) => it.detail !== undefined || it.topic === "FAIL");
writeFileSync(
  file,
  JSON.stringify(typed.map(({ event, atMs, server, detail }) => ({ event, atMs, server, detail }))),
);
process.exit(0);
