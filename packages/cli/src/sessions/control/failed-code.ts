// Records which code a test has failed with, and adds the command's runs to the samples of that
// code. Only hashes are kept.
import { resolve } from "node:path";
import { environmentHashes } from "@raft-stress/engine/run/variables";
import { groupBy } from "@raft-stress/system/groups";
import { hexHash } from "@raft-stress/system/hash";
import { ownVersion } from "../../options/invocation.ts";
import { type Sample, sampleOf } from "../../results/control.ts";
import { Project } from "../../results/fingerprint/project.ts";
import { addCommand, type CommandSamples, readCommands, sampleKey } from "../../results/samples.ts";
import { causesOf } from "../../results/tally.ts";
import type { Command } from "../../running/command.ts";
import { hasCodeName, hashesOf } from "../../subjects/process/sources.ts";

/** Of a large project, only so many sources are read. */
const maxSources = 5000;

export class FailedCode {
  readonly #command: Command;
  readonly #environment = Object.values(environmentHashes()).sort();
  /** The hashes of projects by their directories, for code that raft-stress does not compile. */
  readonly #projects = new Map<string, string>();
  readonly #noted = new Set<string>();

  constructor(command: Command) {
    this.#command = command;
  }

  /** Call it at once when a test fails, because the user may then begin to edit. */
  note(name: string): void {
    if (this.#noted.has(name)) return;
    this.#noted.add(name);
    const { session, tally } = this.#command;
    // With --resume, the latest code that has failed counts.
    tally.facts.remove("failedCode", name);
    tally.facts.add({
      ...{ kind: "failedCode", test: name, ...this.#identityOf(name), setup: this.#setupOf(name) },
      environment: this.#environment,
      variables: this.#partOf(name).backend.variables?.(),
      workers: session.options.workers,
    });
  }

  /** Adds the runs of each test that has failed with this code, now or in an earlier command. */
  saveSamples(): void {
    const { tally } = this.#command;
    if (tally.facts.of("outdated").length > 0) return;
    const failures = groupBy(
      causesOf(tally).flatMap((cause) => cause.tests.map((test) => ({ cause, test }))),
      ({ test: { tally } }) => tally.test.command ?? tally.test.name,
    );
    for (const { test, total } of tally.tests) {
      const setup = this.#setupOf(test.name);
      if (setup === undefined) continue;
      const own = failures.get(test.name) ?? [];
      const isSameCode = ({ code }: CommandSamples) => code === this.#identityOf(test.name).code;
      if (own.length === 0 && !readCommands(setup).some(isSameCode)) continue;
      const causes = own.map(({ cause, test }) => [sampleKey(cause, test), sampleOf(test)]);
      addCommand(setup, {
        ...this.#identityOf(test.name),
        total,
        causes: Object.fromEntries(causes),
      });
    }
  }

  #partOf(name: string) {
    const { backend, session } = this.#command;
    return { backend, session, test: name, ...backend.partOf?.(name) };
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
    const settings = [ownVersion(), test, place, others, workers];
    return hexHash(JSON.stringify([...settings, this.#environment]), 32);
  }

  #identityOf(name: string): Pick<Sample, "id" | "code"> {
    const { seed } = this.#command.session;
    const { backend, session } = this.#partOf(name);
    const { clock, exec, go } = session.options;
    // In real time, a seed gives new runs each time, unless they use it or --resume has them.
    const areNew = clock === "real" && !exec?.includes("{seed");
    const id = areNew ? hexHash(seed + resolve(this.#command.logs.directory), 16) : seed;
    const { codeHash = "", options } = backend.origin;
    if (codeHash || (exec ?? go) === undefined) return { id, code: codeHash };
    const directory = resolve(session.request.directory, options.go ?? ".");
    if (!this.#projects.has(directory)) this.#projects.set(directory, hashOfProject(directory));
    return { id, code: this.#projects.get(directory)! };
  }
}

/** Only sources count, because tests may rewrite other files, such as their reports. */
function hashOfProject(directory: string): string {
  const { root, files } = new Project(directory);
  return hexHash(
    JSON.stringify(hashesOf(root, files.filter(hasCodeName).slice(0, maxSources))),
    16,
  );
}
