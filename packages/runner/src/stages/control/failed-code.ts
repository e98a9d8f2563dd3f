// Records which code and settings a test has failed with. Only hashes are kept.

import { join, relative, resolve } from "node:path";
import type { FactOf } from "@raft-stress/results/facts";
import { statOf } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { ownVersion } from "@raft-stress/system/installation";
import { withSlashes } from "@raft-stress/system/paths";
import type { FailedTest } from "../../results/control.ts";
import { readResults } from "../../results/runs-record.ts";
import { addedTallies, extendedDirectory, failedCodeOf } from "../../results/samples.ts";
import { hasCodeName } from "../../results/sources.ts";
import { mergeTallies, type Tally, tallyOf } from "../../results/tally.ts";
import { differingKeys, fileList, type Hashes } from "../../results/tested-files.ts";
import { changedVariables } from "../../results/variables.ts";
import type { Command } from "../../running/command.ts";
import type { SessionRequest } from "../../running/request.ts";
import type { SubjectType } from "../../settings/subject-type.ts";
import { listProject, outputsOf, without } from "../tested-code/project.ts";
import { changedReadFiles } from "../tested-code/read-files.ts";

export class FailedCode {
  readonly #command: Command;
  readonly #startMs = Date.now();
  readonly #recorded = new Map<string, Promise<void>>();
  /** The listed projects. Several tests usually share one. */
  readonly #projects = new Map<string, ReturnType<typeof listProject>>();

  constructor(command: Command) {
    this.#command = command;
  }

  /**
   * Call it at once when a test fails, because the user may then begin to edit. `read` has the
   * variables that a simulated Go run has read.
   */
  record(name: string, read?: Hashes): void {
    if (this.#recorded.has(name) || this.#command.session.request.isMeasurement) return;
    const { facts } = this.#command.tally;
    const recorded = this.#describe(name, read).then(({ fact, files }) => {
      // With --resume, the latest code that has failed counts.
      facts.remove("failedCode", name);
      facts.add(fact);
      facts.add(files);
      for (const { code } of facts.of("failedFiles"))
        if (!facts.of("failedCode").some((each) => each.code === code))
          facts.remove("failedFiles", undefined, code);
    });
    this.#recorded.set(name, recorded);
  }

  async finish(): Promise<void> {
    await Promise.all(this.#recorded.values());
  }

  /** For `more:`, joins the control in the parent directory, even if no run will fail. */
  async joinControl(): Promise<void> {
    const { session, tally, logs } = this.#command;
    const directory = extendedDirectory(logs.directory);
    if (directory === undefined) return;
    const shards = readResults(directory);
    const first = mergeTallies(shards.map(({ tests, facts }) => tallyOf(tests, facts)));
    tally.commands = [first, ...addedTallies(directory), tally];
    for (const { name } of session.tests) {
      const { setup } = (await this.#describe(name)).fact;
      const old = first.facts.of("failedCode").find((fact) => fact.setup === setup);
      const oldFiles = filesOf(first, old);
      const { fact, files } = await this.#describe(name, {}, [directory], oldFiles?.written);
      const changes = [
        ...differingKeys(oldFiles?.hashes ?? files.hashes, files.hashes),
        ...changedReadFiles(first.facts),
        ...changedVariables(old?.variables).map((variable) => `$${variable}`),
      ];
      if (changes.length === 0 && old?.code !== fact.code)
        changes.push(old ? "their code" : "their settings");
      // What has changed may be no part of the hash.
      const code = changes.length > 0 ? `not ${old?.code}` : fact.code;
      tally.facts.add({ ...fact, code, variables: old?.variables ?? {} });
      this.#recorded.set(name, Promise.resolve());
      if (changes.length > 0)
        session.warn(
          `the runs of ${name} add nothing to the control in '${directory}', whose failures ` +
            `differ in ${fileList([...new Set(changes)])}`,
        );
    }
  }

  async #describe(name: string, read?: Hashes, outputs: string[] = [], known?: readonly string[]) {
    const whole = this.#command;
    const { backend, session, test } = { ...whole, test: name, ...whole.backend.partOf?.(name) };
    const { directory } = session.request;
    const { options, sourceHash } = backend.origin;
    const type = session.commandLine.subjectTypeOf(options);
    const key = JSON.stringify([directory, type.codeOf(options).path]);
    if (!this.#projects.has(key)) this.#projects.set(key, listProject(options, type, directory));
    const { root, tracked = {}, files } = await this.#projects.get(key)!;
    // Tests may rewrite files that Git tracks, such as their reports, or add a report's scripts.
    const isWritten = (file: string) =>
      !(file in tracked && hasCodeName(file)) &&
      (statOf(join(root, file))?.ctimeMs ?? 0) > this.#startMs;
    const written = [
      ...(known ?? Object.keys(files).filter(isWritten)),
      ...outputsOf(whole.session, root, whole.logs.directory, ...outputs),
    ].filter((path) => !path.startsWith(".."));
    const tested = without(written, files);
    const { checkout } = await whole.loadSubject(options);
    const mentioned = () => backend.variables?.() ?? checkout?.variablesOf(options, root, tested);
    const { "*": readsAll, ...variables } = read ?? {};

    // Another checkout or a replay names the same files by other paths, and `more:` names the other
    // tests of a process.
    const { go, raft, kv, tests = [], testOrder, repeat, ...others } = options;
    const paths = [go, raft, kv, ...tests, others.exec && "."].map(
      (path) => path && withSlashes(relative(root, resolve(directory, path))),
    );
    const isReal = session.options.clock === "real";
    const { workers } = whole.session.options;
    // In real time, a seed gives new runs each time, unless they use it or --resume has them.
    const areNew = isReal && !type.commandUses?.(options, "seed");
    const runs = [whole.session.seed, testOrder, areNew && resolve(whole.logs.directory)];
    const code = hashOf([sourceHash, Object.entries(tested).sort()]);
    const fact = {
      kind: "failedCode",
      test: name,
      id: hashOf(runs),
      code,
      setup: hashOf([test, paths, others, isReal ? workers : ownVersion()]),
      variables: read && !readsAll ? variables : { ...mentioned(), ...variables },
      workers,
    } as const;
    return { fact, files: { kind: "failedFiles", code, hashes: tested, written } as const };
  }
}

const hashOf = (value: unknown) => hexHash(JSON.stringify(value), 16);

function filesOf({ facts }: Tally, failed: FactOf<"failedCode"> | undefined) {
  return facts.of("failedFiles").find(({ code }) => code === failed?.code);
}

/** Each cause asks, and a runner may have thousands. */
const changesByFact = new WeakMap<object, Promise<readonly string[]>>();

/**
 * Returns the files that differ from those with which a test has failed, relative to the project.
 * `request` repeats that test here. The results of earlier releases give none.
 */
export async function filesChangedSince(
  tally: Tally,
  failed: FailedTest,
  { options, directory }: SessionRequest,
  type: SubjectType,
): Promise<readonly string[]> {
  const old = filesOf(tally, failedCodeOf(tally, failed));
  if (old === undefined) return [];
  const compare = async () => {
    const { files } = await listProject(options, type, directory);
    return differingKeys(old.hashes, without(old.written, files));
  };
  if (!changesByFact.has(old)) changesByFact.set(old, compare());
  return changesByFact.get(old)!;
}
