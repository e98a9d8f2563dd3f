// The report.html of `merge`. It needs no code: the recorded runs come from the shards' pages.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { programCommand } from "@raft-stress/options";
import type { FoundShard } from "@raft-stress/runner/results";
import { relocated } from "@raft-stress/runner/results";
import { formatShard } from "@raft-stress/runner/settings";
import { ownVersion } from "@raft-stress/system/installation";
import type { PageCause, PageData } from "../data.ts";
import { packReport, parsePage } from "../render.ts";
import { aboutOtherRun, type ReportParts, reportData, writePage } from "./html.ts";

interface ShardPage {
  readonly shard: FoundShard;
  readonly causes: readonly PageCause[];
}

/** Returns the path of the page; undefined if it cannot be written. */
export async function writeMergedPage(
  path: string,
  parts: ReportParts,
  shards: readonly FoundShard[],
): Promise<string | undefined> {
  const data = packReport(reportData(parts));
  const pages = shards.map((shard) => ({ shard, causes: readPage(shard)?.causes ?? [] }));
  const causes = data.causes.map((cause) => withRun(cause, pages));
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

const logOf = ({ commands }: PageCause) => commands.find(({ label }) => label === "log")?.text;

/** Prefers the run that the terminal shows. */
function withRun(merged: PageCause, pages: readonly ShardPage[]): PageCause {
  const recordings = pages.flatMap(({ shard, causes }) => {
    const found = causes.find(({ key, run }) => key === merged.key && run !== undefined);
    return found === undefined ? [] : { shard, shown: moved(found, shard) };
  });
  const same = recordings.find(({ shown }) => logOf(shown) === logOf(merged));
  if (same !== undefined) {
    const { keyEvents: _, whyNoRun: __, output: ___, ...report } = merged;
    return { ...same.shown, root: undefined, symptoms: undefined, ...report };
  }
  const [other] = recordings;
  if (other === undefined) return merged.whyNoRun ? { ...merged, whyNoRun } : merged;
  const name = formatShard(other.shard.plan.shard);
  const why = `this page shows another run than the terminal: the one recorded by shard ${name}`;
  return aboutOtherRun(merged, other.shown, why);
}

/** Rewrites the paths in a shard's cause for the place where the shard is now. */
function moved(cause: PageCause, { plan, directory }: FoundShard): PageCause {
  const inText = (text: string) => relocated({ plan, text }, directory, programCommand()).text;
  return {
    ...cause,
    remarks: cause.remarks.map((remark) => ({ ...remark, text: inText(remark.text) })),
    commands: cause.commands.map(({ label, text, withLog }) => ({
      label,
      text:
        label === "log"
          ? relocated({ plan, log: text }, directory, programCommand()).log
          : inText(text),
      withLog: withLog && inText(withLog),
    })),
    ...(cause.logsCommand && { logsCommand: inText(cause.logsCommand) }),
  };
}
