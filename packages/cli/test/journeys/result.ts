// What a journey compares of a command: no wording, and nothing that depends on the version of Go.
// One bug can have several causes, so a journey follows the one that names the faulty line.

/** The parts of the `summary` line of `--json` that journeys read. */
export interface Summary {
  readonly causes?: readonly Cause[];
  readonly fixes?: readonly { readonly outcome: string }[];
  readonly accepted?: readonly unknown[];
}

export interface Cause {
  readonly cause: string;
  readonly id: { readonly location?: string };
  readonly leads?: readonly { readonly place?: string }[];
  readonly next?: string;
  readonly replay?: string;
  readonly fixed?: string;
}

/** Returns the line to which a cause points first, as FILE:LINE. */
export const placeOf = ({ leads, id }: Cause) => leads?.[0]?.place ?? id.location;

/** Describes the verdicts on a fix, or else whether the cause recurs, or failures are accepted. */
export function summaryLines(summary: Summary, followed: Cause): string[] {
  const { causes = [], fixes = [], accepted = [] } = summary;
  if (fixes.length > 0) return [...new Set(fixes.map(({ outcome }) => `fix: ${outcome}`))];
  return [
    ...(causes.some(({ cause }) => cause === followed.cause) ? ["same cause"] : []),
    ...(accepted.length > 0 ? ["accepted"] : []),
  ];
}
