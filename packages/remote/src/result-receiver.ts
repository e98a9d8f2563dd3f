import { isAbsolute, resolve, sep } from "node:path";
import type { CodeBlock } from "@raft-stress/results";
import { shownPath } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { OnResults, Session, TestSubject } from "@raft-stress/runner";
import { Scratch } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { changedVariables } from "@raft-stress/runner/results";
import { escapeRegExp } from "@raft-stress/system/regexp";
import { type SentResult, type UnitResults, unpack } from "./protocol.ts";
import type { Receiver } from "./remote-executor.ts";
import { omittedFilesWarning, writeFiles } from "./run-files.ts";

/**
 * Converts the results that workers send for --go and --exec, so that they look like local ones.
 */
export class ResultReceiver implements Receiver {
  /**
   * Large enough to make a unit's overhead negligible. At most this much work is lost with a
   * worker.
   */
  readonly batchSize = { targetMs: 5000, maxRuns: 2000 };
  readonly #session: Session;
  readonly #subject: TestSubject;
  readonly #blocks: readonly CodeBlock[];
  readonly #logDirectory: string;
  readonly #scratch = new Scratch();
  /** The values of variables that have been compared, as `NAME=HASH`. */
  readonly #compared = new Set<string>();

  constructor(session: Session, subject: TestSubject, blocks: readonly CodeBlock[], logs: string) {
    this.#session = session;
    this.#subject = subject;
    this.#blocks = blocks;
    this.#logDirectory = resolve(logs);
  }

  receive(packed: string, onResults: OnResults): void {
    const { results, facts, variables, folders } = unpack<UnitResults>(packed);
    const mapPaths = pathMapper(folders, [this.#logDirectory, ...this.#subject.directories]);
    const local = (_: string, value: unknown) =>
      typeof value === "string" ? withRelativePaths(mapPaths(value)) : value;
    for (const fact of facts) this.#add(JSON.parse(JSON.stringify(fact), local));
    this.#compareVariables(Object.keys({ ...this.#subject.variables, ...variables }), variables);
    for (const sent of results) {
      const { variableHashes = {} } = sent.result;
      this.#compareVariables(Object.keys(variableHashes), variableHashes);
      this.#deliver(sent, mapPaths, (result) => onResults([[sent.position, result]]));
    }
  }

  #deliver(sent: SentResult, mapPaths: PathMapper, onResult: (result: RunResult) => void): void {
    // Paths from another machine are never opened as the files of a run.
    const { files: _, failure, external, ...rest } = sent.result as RunResult;
    const result = {
      ...rest,
      ...withLocalPaths({ failure, external }, mapPaths),
      reachedBlocks: sent.blocks?.map((index) => this.#blocks[index]!),
    } as RunResult;
    if (sent.files === undefined) {
      onResult(result);
      return;
    }
    if (!sent.files.isComplete) this.#session.warn(omittedFilesWarning);
    const directory = this.#scratch.newDirectory();
    try {
      onResult({ ...result, files: writeFiles(sent.files, directory, mapPaths) });
    } finally {
      this.#scratch.removeDirectory(directory);
    }
  }

  #add(fact: CommandFact): void {
    if (fact.runs === 0 && (fact.kind === "warning" || fact.kind === "omission"))
      this.#session.warn(fact.text, fact.qualifies ?? fact.kind);
    else this.#session.facts.add(fact);
  }

  /** Warns about variables that tests may read and that have different values on a worker. */
  #compareVariables(names: readonly string[], hashes: Readonly<Record<string, string>>): void {
    for (const name of names) {
      const value = `${name}=${hashes[name]}`;
      // "*" stands for the whole environment, which a test passes to its subprocesses. It always
      // differs between machines.
      if (name === "*" || this.#compared.has(value)) continue;
      this.#compared.add(value);
      if (changedVariables({ [name]: hashes[name] ?? "" }).length > 0)
        this.#session.warn(
          `the tests may read the variable ${name}, which is ` +
            `${hashes[name] ? "different" : "not set"} on a worker: its runs may differ`,
        );
    }
  }
}

type PathMapper = (text: string) => string;

/**
 * Returns a function that replaces each directory of `from` in a text with its counterpart in `to`.
 */
function pathMapper(from: readonly string[], to: readonly string[]): PathMapper {
  const escaped = from
    .filter((directory) => directory.length > 1)
    .toSorted((a, b) => b.length - a.length)
    .map(escapeRegExp);
  const pattern = new RegExp(`(?<![\\w.-])(?:${escaped.join("|")})(?![\\w.-])`, "g");
  return (text) => text.replace(pattern, (directory) => to[from.indexOf(directory)] ?? directory);
}

function withRelativePaths(text: string): string {
  return text.replaceAll(` ${process.cwd()}${sep}`, " ");
}

/**
 * Rewrites the paths in all strings of a value, and makes source locations relative to the current
 * directory.
 */
function withLocalPaths<T>(value: T, mapPaths: PathMapper): T {
  return JSON.parse(JSON.stringify(value), (key, each) => {
    if (typeof each !== "string") return each;
    const text = mapPaths(each);
    return (key === "place" || key === "caller") && isAbsolute(text) ? shownPath(text) : text;
  });
}
