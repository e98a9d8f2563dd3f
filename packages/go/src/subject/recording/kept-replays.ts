// Keeps what the replays of a slow run have shown, for later questions about its log.

import type { OpenRequest } from "@raft-stress/runner";
import { readKept, writeKept } from "@raft-stress/runner";
import type { LogHeader } from "@raft-stress/runner/results";
import { errorReason } from "@raft-stress/system/exit-codes";
import { userVariables } from "@raft-stress/system/variables";
import type { GoRuns, Repeat, Repetition } from "../record-timeline.ts";

/** A quicker run is repeated in less time than it takes to check that its code is unchanged. */
const minRunMs = 500;

/** The result of looking for a failure with the hooks that change its run. */
type Search = "found" | "notFound";

export class KeptReplays {
  /** All that a replay depends on besides its job. Undefined if nothing is kept. */
  #inputs: unknown;
  readonly #notify: (line: string) => void;

  constructor(header: LogHeader, { tests, runner }: GoRuns, opened: OpenRequest) {
    this.#notify = opened.output.notify;
    // A slow lab is recorded whole instead.
    if (tests.isLab || (header.realMs ?? 0) < minRunMs) return;
    const settings = opened.commandLine.recorded(opened.options);
    this.#inputs = [header, tests.codeHash, runner.fileVersions, settings, userVariables()];
  }

  /** Returns a function that executes each job only once. Its runs lack their output and files. */
  around(repeat: Repeat): Repeat {
    return async (job) => {
      const known = this.#read<Repetition>(job);
      if (known !== undefined) return known;
      const { written: _, ...whole } = await repeat(job);
      const run = { ...whole, output: Buffer.alloc(0) };
      // Only a run that has ended by itself would be the same again.
      if (run.stopped === undefined && run.signal === undefined) this.#write(job, run);
      return run;
    };
  }

  /** Returns undefined unless an earlier question has found that the hooks change the run. */
  earlierSearch(): Search | undefined {
    return this.#read("search");
  }

  keepSearch(search: Search): void {
    this.#write("search", search);
  }

  #read<Value>(name: unknown): Value | undefined {
    return this.#inputs === undefined ? undefined : readKept([this.#inputs, name]);
  }

  #write(name: unknown, value: unknown): void {
    if (this.#inputs === undefined) return;
    try {
      writeKept([this.#inputs, name], value);
    } catch (error) {
      this.#inputs = undefined;
      this.#notify(`raft-stress: the recording cannot be cached: ${errorReason(error)}`);
    }
  }
}
