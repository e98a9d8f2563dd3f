// Records which code a test has failed with, and adds the command's runs to the samples of that
// code. Only hashes are kept.
import { resolve } from "node:path";
import { environmentHash } from "@raft-stress/engine/run/variables";
import { groupBy } from "@raft-stress/system/groups";
import { hexHash } from "@raft-stress/system/hash";
import { sampleOf } from "../../results/control.ts";
import { Project } from "../../results/fingerprint/project.ts";
import { addCommand, readCommands, sampleKey } from "../../results/samples.ts";
import { causesOf } from "../../results/tally.ts";
import type { Command } from "../../running/command.ts";
import { hasCodeName, hashesOf, trackedFiles } from "../../subjects/process/sources.ts";

export class FailedCode {
  readonly #command: Command;
  readonly #environment = environmentHash();
  /** The hashes of projects by their directories, for code that raft-stress does not compile. */
  readonly #projects = new Map<string, Promise<string>>();
  readonly #noted = new Map<string, Promise<void>>();

  constructor(command: Command) {
    this.#command = command;
  }

  /** Call it at once when a test fails, because the user may then begin to edit. */
  note(name: string): void {
    if (!this.#noted.has(name)) this.#noted.set(name, this.#addFact(name));
  }

  /** Resolves when the tally has the facts of all `note` calls. */
  async complete(): Promise<void> {
    await Promise.all(this.#noted.values());
  }

  async #addFact(name: string): Promise<void> {
    const { session, tally } = this.#command;
    const { backend } = this.#partOf(name);
    const fact = {
      kind: "failedCode",
      test: name,
      code: await this.#codeOf(name),
      id: this.#idOf(name),
      setup: this.#setupOf(name),
      environment: this.#environment,
      variables: backend.variables?.(),
      workers: session.options.workers,
    } as const;
    // With --resume, the latest code that has failed counts.
    tally.facts.remove("failedCode", name);
    tally.facts.add(fact);
  }

  /** Adds the runs of each test that has failed with this code, now or in an earlier command. */
  async saveSamples(): Promise<void> {
    const { tally } = this.#command;
    if (tally.facts.of("outdated").length > 0) return;
    const failures = groupBy(
      causesOf(tally).flatMap((cause) => cause.tests.map((test) => ({ cause, test }))),
      ({ test: { tally } }) => tally.test.command ?? tally.test.name,
    );
    for (const { test, total } of tally.tests) {
      const setup = this.#setupOf(test.name);
      if (setup === undefined || total === 0) continue;
      const [own = [], earlier] = [failures.get(test.name), readCommands(setup)];
      if (own.length + earlier.length === 0) continue;
      const code = await this.#codeOf(test.name);
      if (own.length === 0 && !earlier.some((each) => each.code === code)) continue;
      const causes = own.map(({ cause, test }) => [sampleKey(cause, test), sampleOf(test)]);
      addCommand(setup, {
        id: this.#idOf(test.name),
        code,
        total,
        causes: Object.fromEntries(causes),
      });
    }
  }

  #partOf(name: string) {
    const { backend, session } = this.#command;
    return { backend, session, test: name, ...backend.partOf?.(name) };
  }

  /** In real time, a seed gives new runs each time, unless they use it or --resume has them. */
  #idOf(name: string): string {
    const { session, logs } = this.#command;
    const { clock, exec = "" } = this.#partOf(name).session.options;
    const areNew = clock === "real" && !exec.includes("{seed");
    return areNew ? hexHash(session.seed + resolve(logs.directory), 16) : session.seed;
  }

  /** Hashes all but the code that a failure rate depends on. Undefined if the runs are not kept. */
  #setupOf(name: string): string | undefined {
    const { request, options } = this.#command.session;
    if (request.isMeasurement || options.shard) return undefined;
    const { backend, session, test } = this.#partOf(name);
    const { directory } = session.request;
    // A replay names the same files by other paths.
    const { go, raft, kv, tests = [], ...others } = backend.origin.options;
    const paths = [go, raft, kv, ...tests].map((path) => path && resolve(directory, path));
    const place = others.exec === undefined ? paths : resolve(directory);
    const workers = session.options.clock === "real" && options.workers;
    return hexHash(JSON.stringify([test, place, others, workers, this.#environment]), 32);
  }

  async #codeOf(name: string): Promise<string> {
    const { backend, session } = this.#partOf(name);
    const { codeHash, options } = backend.origin;
    if (codeHash !== undefined || (options.go ?? options.exec) === undefined) return codeHash ?? "";
    const directory = resolve(session.request.directory, options.go ?? ".");
    if (!this.#projects.has(directory)) this.#projects.set(directory, hashOfProject(directory));
    return this.#projects.get(directory)!;
  }
}

async function hashOfProject(directory: string): Promise<string> {
  const project = new Project(directory);
  const files =
    (await trackedFiles(project.root, ":/")) ??
    hashesOf(project.root, project.files.filter(hasCodeName));
  return hexHash(JSON.stringify(files), 16);
}
