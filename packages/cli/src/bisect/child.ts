// The main module of the process that `measure` starts.

import { text } from "node:stream/consumers";
import { runRequest } from "../reporter/wiring.ts";
import { describeError } from "../terminal/error-text.ts";
import { exit } from "../terminal/output.ts";
import type { ChildSessionRequest } from "./measure.ts";

async function runRequestedSession(): Promise<number> {
  const request = JSON.parse(await text(process.stdin)) as ChildSessionRequest;
  return runRequest({ ...request, directory: process.cwd(), isMeasurement: true });
}

runRequestedSession().then(exit, (error: unknown) => {
  const { text, exitCode } = describeError(error);
  process.stderr.write(`${text}\n`);
  exit(exitCode);
});
