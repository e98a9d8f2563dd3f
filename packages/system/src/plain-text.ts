/**
 * Sanitizes output of tests and users' code for display, without losing any of it. A test may print
 * terminal control sequences or GitHub workflow commands, which must have no effect.
 */

const esc = "\u001b";
/** Matches codes for colours and styles, which contain no text. */
const style = `${esc}\\[[\\d;:]*m`;
/** Matches control characters, Unicode line separators and bidirectional control characters. */
const control = "[^\\P{Cc}\\n\\t]|[\\u2028\\u2029\\u202A-\\u202E\\u2066-\\u2069]";
const special = new RegExp(`${style}|${control}`, "gu");
const controls = new RegExp(control, "gu");
/** Matches the styles that `createPaints` uses. */
const ownStyle = new RegExp(`^${esc}\\[(?:[012]|22|3\\d)m$`);

/** Returns text in which control characters are shown as `\r` or `\u001b`, without styles. */
export function plainText(text: string): string {
  return sanitize(text, () => "");
}

/** Like `plainText`, but keeps colours, and resets them at the end of each line. */
export function colouredText(text: string): string {
  return sanitize(text, (code) => (ownStyle.test(code) ? code : "")).replaceAll(
    new RegExp(`^.*${esc}.*$`, "gm"),
    `$&${esc}[0m`,
  );
}

function sanitize(text: string, mapStyle: (code: string) => string): string {
  return text
    .replaceAll("\r\n", "\n")
    .replaceAll(special, (found) => (found.length > 1 ? mapStyle(found) : escaped(found)));
}

function escaped(character: string): string {
  return character === "\r" ? "\\r" : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/**
 * Returns a value as one line of JSON, with no Unicode line separators and no GitHub workflow
 * commands.
 */
export function jsonLine(value: unknown): string {
  return JSON.stringify(value).replaceAll(controls, escaped).replaceAll("##[", "#\\u0023[");
}

/**
 * Neutralizes GitHub Actions workflow commands. The runner executes any line that starts with
 * `::NAME`, even after spaces, and `##[NAME]` anywhere in a line.
 */
export function withoutGithubCommands(text: string): string {
  return text.replaceAll(/^([^\S\n]*)(?=::)/gm, "$1\\").replaceAll("##[", "##\\[");
}
