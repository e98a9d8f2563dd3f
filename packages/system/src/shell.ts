// Quotes the words of printed commands for the shell that they are pasted into. `shescape` drops
// control characters and needs that shell to be installed. `shlex` leaves zsh's `=word` unquoted.
import { plainText } from "./plain-text.ts";

/** `powershell` is Windows PowerShell 5.1, and `pwsh` is PowerShell 7. */
export type Shell = "posix" | "cmd" | "powershell" | "pwsh";

/**
 * Guesses the shell that started this process. Git Bash sets MSYSTEM, and each PowerShell adds the
 * user's module directory to PSModulePath. A wrong guess rarely matters on Windows: words without
 * `"`, `$`, `%` or a backtick are quoted alike for cmd and PowerShell.
 */
export function userShell(
  platform = process.platform,
  { MSYSTEM, PSModulePath = "" }: NodeJS.ProcessEnv = process.env,
): Shell {
  if (platform !== "win32" || MSYSTEM) return "posix";
  // Other products have such directories too, such as SQL Server's Tools\PowerShell\Modules.
  const pwshModules = /\\(?:Documents|Program Files)\\PowerShell\\(?:\d[^\\;]*\\)?Modules/i;
  if (pwshModules.test(PSModulePath)) return "pwsh";
  const userModules = /(?<!\\Program Files(?: \(x86\))?)\\WindowsPowerShell\\Modules/i;
  return userModules.test(PSModulePath) ? "powershell" : "cmd";
}

/** Quotes a word, unless the shell passes it to a program unchanged. */
export function shellWord(word: string, shell = userShell()): string {
  if (shell === "posix") return posixWord(word);
  if (plainOnWindows.test(word)) return word;
  return shell === "cmd" ? cmdWord(word) : powerShellWord(word, shell);
}

/** Quotes a word for /bin/sh, on every system. zsh expands a word that begins with `=`. */
export function shQuote(word: string): string {
  return /^(?!=)[\w./:=@%+,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/**
 * Uses `$'...'` with byte escapes for characters that cannot be printed as is, such as a line
 * break.
 */
function posixWord(word: string): string {
  if (!/[\n\t]|##\[/.test(word) && plainText(word) === word) return shQuote(word);
  const escaped = (text: string) =>
    text === "\n" ? "\\n" : Buffer.from(text).toString("hex").replaceAll(/../g, "\\x$&");
  return `$'${word.replaceAll(/[^ -~]|['\\#]/gu, escaped)}'`;
}

/**
 * Matches an option or a word that needs no quoting. PowerShell reads `a,b` as an array and `@a` as
 * a variable, splits `-a.b` and `-a:b`, and removes `--`.
 */
const plainOnWindows = /^(?:--?[a-z][\w-]*|[\w./][\w./:=@+-]*)$/i;

/**
 * Windows programs split their own command line, and treat backslashes before a quote as escapes.
 */
function escapeQuotes(word: string, quote: string, isWrapped: boolean): string {
  const backslashes = isWrapped ? /\\+(?="|$)/g : /\\+(?=")/g;
  return word.replaceAll(backslashes, "$&$&").replaceAll('"', quote);
}

/**
 * With `\"`, cmd would see the rest of the word as unquoted, and interpret its operators. Variables
 * are expanded even in quotes, so `%PATH%` becomes `"%"P"ATH%"`, which is not a variable.
 */
function cmdWord(word: string): string {
  const parts = word.split(/(?<=%)(\w)(?=.*%)/);
  return parts.map((part, i) => (i % 2 ? part : `"${escapeQuotes(part, '""', true)}"`)).join("");
}

function powerShellWord(word: string, shell: Shell): string {
  // PowerShell 5.1 wraps an argument that contains spaces in quotes, but does not escape its
  // contents.
  const isWrapped = /\s/.test(word);
  const passed =
    shell === "pwsh" ? word : escapeQuotes(word, isWrapped ? '""' : '\\"', isWrapped) || '""';
  const escaped = passed
    .replaceAll(/["`$\u201c-\u201e]/g, "`$&")
    .replaceAll(/\p{Cc}|#(?=#\[)/gu, (char) => `$([char]${char.charCodeAt(0)})`);
  return `"${escaped}"`;
}
