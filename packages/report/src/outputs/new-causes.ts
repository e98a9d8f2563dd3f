import type { TestInfo } from "@raft-stress/runner/jobs";
import type { CauseCount } from "@raft-stress/runner/results";
import { causeKey, isLab, type Tally } from "@raft-stress/runner/results";
import { plainText } from "@raft-stress/system/plain-text";
import { headlineOf } from "./shown-cause.ts";

/** If messages contain random text, every run has a new cause. */
const maxAnnounced = 20;
/** The length of a line in a file or a pipe. */
const maxLength = 200;

interface Failure {
  readonly test: TestInfo;
  readonly found: CauseCount;
}

/** Describes each cause when it first occurs, so that a long command can be judged early. */
export class NewCauses {
  readonly #tally: Tally;
  readonly #keys = new Set<string>();

  constructor(tally: Tally) {
    this.#tally = tally;
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  /** Notes the failures of a counted run. Returns a line for each cause that no test had before. */
  add(failures: readonly Failure[], columns = maxLength): readonly string[] {
    const lines: string[] = [];
    for (const { test, found } of failures) {
      if (this.#keys.size > maxAnnounced) break;
      const key = causeKey(test, found.cause, isLab(this.#tally.tests));
      if (this.#keys.has(key)) continue;
      this.#keys.add(key);
      const line =
        this.#keys.size > maxAnnounced
          ? `More than ${maxAnnounced} causes; further ones are not announced`
          : `Cause: ${headlineOf(found)}`;
      lines.push(oneLine(line, columns));
    }
    return lines;
  }
}

function oneLine(text: string, columns: number): string {
  const line = plainText(text).replaceAll(/\s+/g, " ");
  const characters = [...line];
  return characters.length <= columns ? line : `${characters.slice(0, columns - 1).join("")}…`;
}
