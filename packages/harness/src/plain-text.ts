/**
 * Makes text of tests and of users' code harmless where it is shown. It stays whole and has no
 * effect: a test may print control sequences, or commands for GitHub's runner.
 */

const esc = "\u001b";
/** Matches codes for colours and styles, which contain no text. */
const style = `${esc}\\[[\\d;:]*m`;
/**
 * Matches control characters, separators of lines that are not line breaks everywhere, and marks
 * that reverse the order of text.
 */
const control = "[^\\P{Cc}\\n\\t]|[\\u2028\\u2029\\u202A-\\u202E\\u2066-\\u2069]";
const special = new RegExp(`${style}|${control}`, "gu");
const controls = new RegExp(control, "gu");
/** The styles that `createPaints` uses. */
const ownStyle = new RegExp(`^${esc}\\[(?:[012]|22|3\\d)m$`);

/** Returns text in which control characters are shown as `\r` or `\u001b`, without styles. */
export function plainText(text: string): string {
  return shown(text, () => "");
}

/** Returns `plainText`, but with colours, which end at the end of each line. */
export function colouredText(text: string): string {
  return shown(text, (code) => (ownStyle.test(code) ? code : "")).replaceAll(
    new RegExp(`^.*${esc}.*$`, "gm"),
    `$&${esc}[0m`,
  );
}

function shown(text: string, styled: (code: string) => string): string {
  return text
    .replaceAll("\r\n", "\n")
    .replaceAll(special, (found) => (found.length > 1 ? styled(found) : escaped(found)));
}

function escaped(character: string): string {
  return character === "\r" ? "\\r" : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Returns a value as JSON in one line, which no reader divides and GitHub's runner ignores. */
export function jsonLine(value: unknown): string {
  return JSON.stringify(value).replaceAll(controls, escaped).replaceAll("##[", "#\\u0023[");
}

/**
 * Returns text without commands for GitHub's runner. It executes a line that starts with `::NAME`,
 * also after spaces, and `##[NAME]` anywhere in a line.
 */
export function withoutGithubCommands(text: string): string {
  return text.replaceAll(/^([^\S\n]*)(?=::)/gm, "$1\\").replaceAll("##[", "##\\[");
}
