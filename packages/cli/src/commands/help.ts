import { readFileSync } from "node:fs";
import {
  defaultText,
  flagsOf,
  optionNames,
  optionTable,
  scopes,
  subjectNames,
} from "@raft-stress/options";
import { createPaints } from "@raft-stress/report/outputs";
import { nearestNames } from "@raft-stress/runner/jobs";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { textWidth, wrap } from "@raft-stress/system/text";
import { describeLink, findPage, manualPages } from "../terminal/manual.ts";
import { sectionOf } from "../terminal/manual-topics.ts";
import { wantsColour } from "../terminal/output.ts";
import { showInPager } from "../terminal/pager.ts";
import { searchHelp } from "./help-search.ts";
import { commands, nameOf } from "./table.ts";

/** Shows a page of the manual. program.ts handles the names of commands. Throws UserError. */
export async function run([topic = "index"]: readonly string[]): Promise<number> {
  const file = findPage(topic);
  if (file === undefined) return showMatches(topic);
  const page = readFileSync(file, "utf8");
  const [, anchor] = topic.split("#");
  const section = anchor === undefined ? undefined : sectionOf(page, anchor);
  const source = section ?? page;
  const isFormatted = process.stdout.isTTY && file.endsWith(".md");
  const text = isFormatted ? await formatPage(source, file) : source;
  if (!(await showInPager(text))) process.stdout.write(text);
  process.stderr.write(`raft-stress: this is ${section ? "a section of " : ""}${file}\n`);
  return exitCodes.passed;
}

async function formatPage(markdown: string, file: string): Promise<string> {
  const { formatMarkdown } = await import("../terminal/markdown.ts");
  return formatMarkdown(markdown, {
    // In a container or under `script`, a terminal may have no size.
    width: Math.max(20, textWidth(process.stdout.columns || 80)),
    paint: createPaints(wantsColour("auto", true)),
    describeLink: (target) => describeLink(target, file, commands.map(nameOf)),
  });
}

function showMatches(word: string): number {
  const matches = searchHelp(word);
  if (matches.length === 0) {
    const nearest = nearestNames(word, [...manualPages().keys()]).join(", ");
    throw new UserError(
      `help: '${word}' is in no command, option or heading; nearest pages: ${nearest}; ` +
        "raft-stress help lists them",
    );
  }
  for (const topic of new Set(matches.map((match) => match.topic))) {
    const lines = matches
      .filter((match) => match.topic === topic)
      .flatMap(({ title }) => wrap(`  ${title}`, 80));
    process.stdout.write(`raft-stress help ${topic}\n${lines.join("\n")}\n`);
  }
  return exitCodes.passed;
}

/** Prints what an option does, and where it applies. Returns the exit status. Throws UserError. */
export function describeFlag(flag: string): number {
  const general = optionNames.map((name) => {
    const { subjects, commands: kinds } = scopes[name];
    const named = commands.map(nameOf).filter((each) => kinds.some((kind) => kind === each));
    const users = [...(kinds.includes("run") ? ["raft-stress TEST..."] : []), ...named];
    const tested = subjects.map((each) => subjectNames[each]);
    const byDefault = defaultText(optionTable[name]);
    const lines = [
      ...(byDefault === undefined ? [] : [`Default: ${byDefault}`]),
      `Commands: ${users.join(", ")}`,
      `Applies to: ${tested.join(", ")}`,
    ];
    return [flagsOf(name), optionTable[name].description, ...lines];
  });
  const own = commands.flatMap((command) =>
    Object.entries(command.flags ?? {}).map((texts) => [...texts, `Command: ${nameOf(command)}`]),
  );
  const found = [...general, ...own].find(([flags]) => flags!.split(/,? /).includes(flag));
  if (found === undefined)
    throw new UserError(`help: there is no option '${flag}'; raft-stress --help lists them`);
  const lines = found.flatMap((text, i) => (i === 0 ? text : wrap(`  ${text}`, 80)));
  process.stdout.write(`${lines.join("\n")}\n`);
  return exitCodes.passed;
}
