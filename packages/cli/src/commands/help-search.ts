// Searches the headings of the manual and the options, for `help WORD`.
import { readFileSync } from "node:fs";
import { flagsOf, optionNames, optionTable } from "@raft-stress/options";
import { manualPages } from "../terminal/manual.ts";
import { commands, nameOf } from "./table.ts";

export interface HelpMatch {
  /** The argument with which `help` shows it. */
  readonly topic: string;
  readonly title: string;
}

/** Their headings are versions and names of libraries. */
const unsearchedPages = ["changelog", "notices", "schema"];

/** The name of the program would make every page a match for `raft` and `stress`. */
const wordsOf = (text: string) =>
  ` ${text
    .toLowerCase()
    .replaceAll("raft-stress", "")
    .replaceAll(/[^\p{L}\d]+/gu, " ")
    .trim()}`;

/** Returns the headings, and then the options, in which a word begins with `query`. */
export function searchHelp(query: string): readonly HelpMatch[] {
  const wanted = wordsOf(query);
  if (wanted.trim() === "") return [];
  const options = [
    ...optionNames.map((name) => ({ flags: flagsOf(name), text: optionTable[name].description })),
    ...commands.flatMap((command) =>
      Object.entries(command.flags ?? {}).map(([flags, text]) => ({ flags, text })),
    ),
  ].map(({ flags, text }) => ({
    topic: /--[\w-]+/.exec(flags)?.[0] ?? flags,
    title: text.split(/(?<=\.) /)[0]!,
  }));
  return [
    ...headings().filter(({ title }) => wordsOf(title).includes(wanted)),
    ...options.filter(({ topic, title }) => wordsOf(`${topic} ${title}`).includes(wanted)),
  ];
}

function headings(): readonly HelpMatch[] {
  const pages = [...manualPages()].filter(([page]) => !unsearchedPages.includes(page));
  return pages.flatMap(([page, file]) => {
    const text = readFileSync(file, "utf8").replaceAll(/^```.*?^```/gms, "");
    // `help replay` describes the command of that name.
    const topic = commands.some((command) => nameOf(command) === page) ? `${page}.md` : page;
    return [...text.matchAll(/^#+ (.*)/gm)].map(([, title]) => ({ topic, title: title! }));
  });
}
