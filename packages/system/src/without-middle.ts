/** Shortens a text in the middle, because what matters may be at either end. */
export function withoutMiddle(
  text: string,
  maxLength: number,
  shownLength: number | "#" = text.length,
): string {
  if (text.length <= maxLength) return text;
  const [start, end] = [text.slice(0, maxLength / 2), text.slice(-maxLength / 2)];
  return `${start} ... (${shownLength} characters) ... ${end}`;
}
