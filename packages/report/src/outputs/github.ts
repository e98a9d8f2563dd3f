import { appendFileSync, existsSync, statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { qualificationKinds } from "@raft-stress/results/facts";
import { askGit } from "@raft-stress/system/git";
import { withSlashes } from "@raft-stress/system/paths";
import type { CauseReport, Report } from "../report.ts";
import { causeBlock, fixedLines, rootsOf } from "./cause-block.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { markdownSummary } from "./markdown.ts";
import { escapeMessage } from "./markup.ts";

/** GitHub shows at most this number of errors for one step. */
const maxAnnotations = 10;

const maxMessageLength = 4096;

/** GitHub discards a step summary that is larger than this. */
const maxSummaryBytes = 1024 ** 2;

const dependencyFile = /(?:^|\/)(?:vendor|node_modules|[^/]+@v\d[^/]*)\//;

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns a workflow command that annotates the line of the user's code for a cause. */
function annotation(cause: CauseReport, report: Report, root: string, options: ClosingOptions) {
  // Each annotation is shown by itself, beside its line.
  const [title, ...lines] = [...causeBlock(cause), ...fixedLines(report)];
  const properties = { ...annotationLocation(cause, root, options), title: title! };
  const list = Object.entries(properties).map(
    ([name, value]) => `${name}=${escapeProperty(value)}`,
  );
  const message = truncateMessage(lines.map((line) => line.trim()));
  return `::error ${list.join(",")}::${escapeMessage(message)}`;
}

/** Removes lines before `log:` or `replay:`, because GitHub's runner would truncate the end. */
function truncateMessage(lines: readonly string[]): string {
  const text = lines.join("\n");
  const logIndex = lines.findIndex((line) => /^(?:log|replay):/.test(line));
  if (text.length <= maxMessageLength || logIndex < 2) return text;
  return truncateMessage([...lines.slice(0, logIndex - 2), "...", ...lines.slice(logIndex)]);
}

/**
 * Returns the annotation properties for a location such as `src/raft.ts:12:34 (campaign)`, if any.
 */
function annotationLocation(
  { places }: CauseReport,
  root: string,
  options: ClosingOptions,
): Readonly<Record<string, string>> {
  const found = places.flatMap((place) => parseLocation(place, root, options) ?? []);
  // Prefer a location in the repository, because lines in dependencies cannot be annotated.
  return found.find(({ file }) => !file.startsWith("../")) ?? found[0] ?? {};
}

function parseLocation(place: string, root: string, { packageDirectory = "." }: ClosingOptions) {
  const [, file, line, col] = /^(.+?):(\d+)(?::(\d+))?/.exec(place) ?? [];
  if (file === undefined || dependencyFile.test(file)) return undefined;
  const existing = [resolve(packageDirectory, file), file].find((path) => existsSync(path));
  const path = /[\\/]/.test(file) ? file : (existing ?? findInRepository(file, root));
  if (path === undefined) return undefined;
  // GitHub expects a path relative to the root of the repository.
  const relativePath = withSlashes(relative(root, resolve(path)));
  return { file: relativePath, line: line!, ...(col !== undefined && { col }) };
}

/** Returns the path of a file given by its name alone, if the repository contains exactly one. */
function findInRepository(name: string, root: string): string | undefined {
  const listed = askGit(root, "ls-files", "-z", "--", name, `*/${name}`) ?? "";
  const paths = listed.split("\0").filter((path) => path !== "");
  return paths.length === 1 ? resolve(root, paths[0]!) : undefined;
}

function escapeProperty(text: string): string {
  return escapeMessage(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}

/** Returns one annotation for each kind, because GitHub shows only ten of each level. */
function qualificationAnnotations({ qualifications: all }: Report): readonly string[] {
  return Object.entries(qualificationKinds).flatMap(([kind, { title, strict }]) => {
    const texts = all.filter((each) => each.kind === kind).map(({ text }) => text);
    if (texts.length === 0) return [];
    const level = strict === "never" ? "notice" : "warning";
    const heading = escapeProperty(`raft-stress: ${title}`);
    return `::${level} title=${heading}::${escapeMessage(texts.join("\n"))}`;
  });
}

/** Prints the annotations, and adds the results to the job summary. */
export function reportToGithub(
  report: Report,
  options: ClosingOptions,
  print: (line: string) => void,
  environment: Environment = process.env,
): void {
  const { GITHUB_STEP_SUMMARY: file, GITHUB_WORKSPACE: root = process.cwd() } = environment;
  for (const cause of rootsOf(report).slice(0, maxAnnotations))
    print(annotation(cause, report, root, options));
  for (const text of report.result.shortfalls)
    print(`::error title=raft-stress::${escapeMessage(text)}`);
  for (const line of qualificationAnnotations(report)) print(line);
  if (!file) return;
  try {
    const usedBytes = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    appendFileSync(file, markdownSummary(report, maxSummaryBytes - usedBytes));
  } catch (error) {
    print(
      `::warning ::the job summary cannot be written: ${escapeMessage((error as Error).message)}`,
    );
  }
}
