import type { ReportData } from "../src/data.ts";

type Cause = ReportData["causes"][number];

/** Returns a cause that says nothing but its headline and `more`. */
export function causeWith(headline: string, more: Partial<Cause> = {}): Cause {
  return {
    ...{ key: headline, headline, runs: 1, tags: [], tests: [], frequency: "1 run of TestVote" },
    ...{ excerpt: [], sentences: [], diagram: [], details: [], experiments: [], leads: [] },
    ...{ plan: { whole: [], short: [] }, events: [], sites: [], remarks: [], commands: [] },
    ...{ places: [], keyEvents: [] },
    ...more,
  };
}

export function reportWith(causes: readonly Cause[], more: Partial<ReportData> = {}): ReportData {
  return {
    ...{ command: "", version: "", subject: "", createdAtMs: 0, title: "1 of 50 runs failed" },
    result: {
      passed: 49,
      failed: 1,
      skipped: 0,
      hasFailed: true,
      status: 1,
      suffix: "",
      shortfalls: [],
    },
    ...{ rows: [], causes, accepted: [], qualifications: [], remarks: [], changes: [] },
    ...more,
  };
}

export const checksOff = {
  kind: "checksOff",
  title: "checks that were off",
  text: "Log Matching was off",
} as const;
