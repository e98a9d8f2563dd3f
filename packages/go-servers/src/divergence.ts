// Describes replicas that have different states at the same applied index.
import { formatSeconds } from "@raft-stress/results";
import type { ClusterFailure } from "./failure.ts";
import { shownLine } from "./log-lines.ts";
import type { ClusterRecord, Replica } from "./record.ts";

export function divergenceFailure(record: ClusterRecord): ClusterFailure {
  const replicas = record.replicas!.toSorted((a, b) => a.server - b.server);
  const countWithSameHash = ({ hash }: Replica) =>
    replicas.filter((other) => other.hash === hash).length;
  const minCount = Math.min(...replicas.map(countWithSameHash));
  const outliers = new Map(
    replicas.filter((it) => countWithSameHash(it) === minCount).map((it) => [it.server, it]),
  );
  const hashes = replicas.map(({ server, hash }) => `S${server} has ${hash}`).join(", ");
  const headline = `Replicas diverged at applied index ${replicas[0]!.position}`;
  return {
    id: { check: "replica-divergence" },
    cause: "two states differ at one position",
    headline,
    suspectDisks: [...outliers.values()].map(({ server, agreedMs }) => ({
      server,
      sinceMs: agreedMs,
    })),
    reason: [
      `the state hashes differ at index ${replicas[0]!.position}: ${hashes}`,
      ...[...outliers.values()].slice(0, 2).flatMap((replica) => describeReplica(replica, record)),
    ].join("\n"),
  };
}

/** Matches log lines about events that replace or rewrite a server's state. */
const stateRewritePattern = /snapshot|restor|truncat|conflict|compact|suffix/i;

const faultNames: Readonly<Record<string, string>> = { cut: "partitioned", slow: "slow links" };

/** Describes when a server last matched another one, and what has happened to it since. */
function describeReplica({ server, agreedMs, agreedPosition }: Replica, record: ClusterRecord) {
  const spans = record.faults
    .filter((each) => each.server === server && (each.toMs ?? Infinity) > agreedMs)
    .map(({ fault, fromMs }) => `${faultNames[fault] ?? fault} at ${formatSeconds(fromMs)}`);
  const faults = [...new Set(spans)].slice(-4).join(", ") || "none";
  const agreed =
    agreedMs === 0
      ? "was never seen to agree with another replica; its faults"
      : `last agreed with a peer at index ${agreedPosition} (` +
        `${formatSeconds(agreedMs)}); faults since`;
  // With hooks, the report has the snapshot itself.
  const lines = (record.hasHooks ? [] : record.lines)
    .filter(
      (line) =>
        line.server === server && line.atMs > agreedMs && stateRewritePattern.test(line.text),
    )
    .slice(-2)
    .map(({ atMs, text }) => `S${server} printed at ${formatSeconds(atMs)}: ${shownLine(text)}`);
  return [`S${server} ${agreed}: ${faults}`, ...lines];
}
