// Notices that the code has changed since the runs that --resume continues.
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { isExternal } from "../options/table.ts";
import { differ, type SourceHashes } from "../results/earlier-record.ts";
import { Facts } from "../results/facts.ts";
import type { Session } from "../suites/request.ts";
import type { Command, Suite } from "../suites/suite.ts";

/** Only a command that is meant to be continued pays for `inputs`: it starts Go or Git. */
export async function sourceHashes(session: Session, suite: Suite): Promise<SourceHashes> {
  const { options, request } = session;
  const { shard, output, resume } = options;
  const sources = (shard ?? output ?? resume) && hashOfFiles(suite.sources?.() ?? []);
  if (!(shard ?? resume) || !isExternal(options)) return { sources };
  const { subjectOf } = await import("./subject.ts");
  const { programsOf } = await import("./sources.ts");
  const programs = options.exec && hashOfFiles(programsOf(options.exec, request.directory));
  return { sources, programs, inputs: (await subjectOf(request)).inputs };
}

function hashOfFiles(files: readonly string[]): string {
  const hashOf = (content: string | Buffer) => createHash("sha256").update(content).digest("hex");
  const hashes = files.filter(existsSync).map((file) => hashOf(readFileSync(file)));
  return hashOf(hashes.sort().join()).slice(0, 16);
}

/** If the code has changed, marks all earlier runs, also those of tests that do not run now. */
export function markOutdatedRuns({ session, backend, tally }: Command, now: SourceHashes): void {
  const { before } = session;
  if ((["sources", "inputs", "programs"] as const).some((of) => differ(before[of], now[of]))) {
    const known = new Facts([...tally.facts, ...before.factsOfOthers]);
    const own = tally.tests.map(({ test: { name }, total }) => ({ name, total }));
    for (const { name, total } of [...own, ...before.others]) {
      const runs = total - known.outdatedRuns(name);
      if (runs > 0) tally.facts.add({ kind: "outdated", test: name, text: "", runs });
    }
  }
  // This hash also changes with the folder and the release, so it is no reason to fail.
  const mayDiffer = !before.inputs && differ(before.codeHash, backend.origin.codeHash);
  if (mayDiffer || tally.facts.of("outdated").length > 0)
    session.warn("--resume: the code has changed since the earlier runs, which still count");
}
