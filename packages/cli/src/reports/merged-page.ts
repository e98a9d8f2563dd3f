// The report.html of `merge`. It needs no code: the recorded runs come from the shards' pages.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type PageCause, type PageData, packReport, parsePage } from "@raft-stress/report";
import { ownVersion } from "../options/invocation.ts";
import { formatShard } from "../options/shard.ts";
import type { FoundShard } from "../results/found-shards.ts";
import { relocated } from "../results/relocate.ts";
import { type Cause, causesOf } from "../results/tally.ts";
import { type ReportParts, reportData, writePage } from "./html.ts";

interface ShardPage {
  readonly shard: FoundShard;
  readonly causes: readonly PageCause[];
}

/** Returns the path of the page; undefined if it cannot be written. */
export async function writeMergedPage(
  path: string,
  parts: Omit<ReportParts, "investigations">,
  shards: readonly FoundShard[],
): Promise<string | undefined> {
  const data = packReport(reportData({ ...parts, investigations: new Map() }));
  const pages = shards.map((shard) => ({ shard, causes: readPage(shard)?.causes ?? [] }));
  const causes = causesOf(parts.tally).map((cause, i) => withRun(data.causes[i]!, cause, pages));
  return writePage(path, { ...data, causes });
}

/** The data of a page is no stable format, and the page may be left from an earlier command. */
function readPage({ directory, seed }: FoundShard): PageData | undefined {
  try {
    const page = parsePage(readFileSync(join(directory, "report.html"), "utf8"));
    const isOwnVersion = page.version.startsWith(`raft-stress ${ownVersion()},`);
    return isOwnVersion && page.seed === seed ? page : undefined;
  } catch {
    // The merged page says which causes lack a recording.
    return undefined;
  }
}

const whyNoRun =
  "There is no diagram, because no shard has a report.html of this version with a recording of " +
  "this cause. The replay command makes one.";

/** Prefers the run that the terminal shows. */
function withRun(merged: PageCause, cause: Cause, pages: readonly ShardPage[]): PageCause {
  const recordings = pages.flatMap(({ shard, causes }) => {
    const shown = causes.find(({ key, run }) => key === cause.key && run !== undefined);
    return shown === undefined ? [] : { shard, shown };
  });
  const directory = dirname(cause.shortest.log ?? "");
  const preferred = recordings.find(({ shard }) => join(shard.directory, ".") === directory);
  const recording = preferred ?? recordings[0];
  if (recording === undefined) return merged.whyNoRun ? { ...merged, whyNoRun } : merged;
  const { shard, shown } = recording;
  const { plan } = shard;
  const moved = (text: string) => relocated({ plan, text }, shard.directory).text;
  const movedLog = (log: string) => relocated({ plan, log }, shard.directory).log;
  const origin = `The run and these details are from shard ${formatShard(plan.shard)}.`;
  return {
    ...shown,
    tests: merged.tests,
    facts: [...shown.facts.map(moved), origin],
    commands: shown.commands.map(({ label, line }) => ({
      label,
      line: label === "log" ? movedLog(line) : moved(line),
    })),
    ...(shown.logsCommand && { logsCommand: moved(shown.logsCommand) }),
  };
}
