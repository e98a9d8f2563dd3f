import { exitStatuses } from "./help.ts";
import { argumentText, defaultText, type OptionSpec } from "./spec.ts";
import { longName, type OptionName, optionGroups, optionTable } from "./table.ts";

const introduction = `# Options of raft-stress

Generated from \`packages/cli/src/options/table.ts\` by
\`node packages/cli/scripts/write-options-doc.mjs\`.

The value of an option comes from the first of these that sets it: the command line, the
environment, the profile (\`--profile\`), the configuration file, the default. The variable of
\`--fail-fast\` is \`RAFT_STRESS_FAIL_FAST\`, and so on; \`--no-report\` is
\`RAFT_STRESS_REPORT=false\`.

The configuration file is \`--config\`, or \`raft-stress.config.json\`, \`.mjs\` or \`.js\` in the
current directory. It contains options by their long names, with \`"NAME": false\` for
\`--no-NAME\`, and named sets of options in \`profiles\`:

\`\`\`json
{ "workers": 4, "profiles": { "nightly": { "loop": true, "for": "2h" } } }
\`\`\`

Comments and trailing commas are allowed. Configurations, logs, histories and \`runs.json\` are also
read in UTF-16, with the line breaks of Windows, and pasted into a quotation or a code block.

A configuration in JSON can have 1 MB. A value is a text, a number, \`true\`, \`false\` or a list of
these. A pattern that selects tests has 2 s to match.

Durations need a unit: \`500ms\`, \`90s\`, \`2m\`, \`8h\`, \`1h30m\`.

Logs are named \`OUTPUT/TEST_N.log\`, where N is the number of runs that the command had finished
before this one. An existing log is never overwritten: the new one is named \`TEST_N-2.log\`.
\`raft-stress replay LOG\` repeats the run.

\`OUTPUT/runs.json\` records the finished runs for \`--resume OUTPUT\`. Without \`--output\` or
\`--resume\`, the directory is created with the first log. If another command has taken its name,
\`-2\` is added.

## Exit status

| exit status | |
| --- | --- |
${exitStatuses.map((cells) => `| ${cells.join(" | ")} |`).join("\n")}
`;

/** Returns the text of docs/options.md. */
export function optionsDocument(): string {
  const sections = Object.entries(optionGroups).map(([group, options]) => {
    const rows = (Object.keys(options) as OptionName[]).map(cells);
    const head = ["option", "default", "meaning"];
    return `## ${group}\n\n${markdownTable(head, rows)}\n`;
  });
  return [introduction, ...sections].join("\n");
}

function cells(name: OptionName): readonly string[] {
  const spec: OptionSpec<unknown, unknown> = optionTable[name];
  const letter = spec.letter === undefined ? "" : `-${spec.letter}, `;
  const argument = argumentText(spec, "", "");
  const isOn = spec.default === true;
  const opposite =
    spec.oppositeLetter !== undefined
      ? ` / \`-${spec.oppositeLetter}, --no-${longName(name)}\``
      : "";
  const texts = [
    `\`${letter}--${isOn ? "no-" : ""}${longName(name)}${argument}\`${opposite}`,
    defaultText(spec) ?? "",
    spec.sentence,
  ];
  return texts.map((text) => text.replaceAll("|", "\\|"));
}

/** Formats a Markdown table with aligned columns. */
function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((heading, column) =>
    Math.max(heading.length, ...rows.map((row) => row[column]!.length)),
  );
  const line = (row: readonly string[]) =>
    `| ${row.map((cell, column) => cell.padEnd(widths[column]!)).join(" | ")} |`;
  return [line(head), line(widths.map((width) => "-".repeat(width))), ...rows.map(line)].join("\n");
}
