import parse from "parse-duration";

/** Parses `90s`, `1.5h`, `1h30m` or `500ms` into milliseconds; undefined for zero or other text. */
export function parseDuration(text: string): number | undefined {
  // The library skips what it does not know: it reads `5x3s` as 3 s, and `1,5h` as 15 h.
  if (!/^(?:\d+(?:\.\d+)?(?:ms|[smhd]))+$/.test(text)) return undefined;
  const totalMs = parse(text) ?? 0;
  return totalMs > 0 && Number.isFinite(totalMs) ? totalMs : undefined;
}

/** Formats milliseconds for `parseDuration`: `90s`, `2m`, `1h30m`. */
export function formatDuration(ms: number): string {
  if (ms % 1000 !== 0) return `${ms}ms`;
  if (ms < 120_000 && ms % 60_000 !== 0) return `${ms / 1000}s`;
  const parts: string[] = [];
  let restMs = ms;
  for (const [unit, unitMs] of Object.entries({ h: 3_600_000, m: 60_000, s: 1000 })) {
    const count = Math.floor(restMs / unitMs);
    restMs -= count * unitMs;
    if (count > 0) parts.push(`${count}${unit}`);
  }
  return parts.join("");
}

/** Formats elapsed time as `h:mm:ss`. */
export function formatElapsed(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const pad = (value: number) => String(value).padStart(2, "0");
  return `${Math.floor(seconds / 3600)}:${pad(Math.floor(seconds / 60) % 60)}:${pad(seconds % 60)}`;
}
