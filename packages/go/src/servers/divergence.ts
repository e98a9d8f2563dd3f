// Describes replicas that have different states at the same applied index.
import type { ClusterFailure } from "./failure.ts";
import { seconds, shownLine } from "./log-lines.ts";
import type { ClusterRecord, Replica } from "./record.ts";

export function divergence(record: ClusterRecord): ClusterFailure {
  const replicas = record.replicas!.toSorted((a, b) => a.server - b.server);
  const sharing = ({ hash }: Replica) => replicas.filter((other) => other.hash === hash).length;
  const fewest = Math.min(...replicas.map(sharing));
  const odd = new Map(replicas.filter((it) => sharing(it) === fewest).map((it) => [it.server, it]));
  const hashes = replicas.map(({ server, hash }) => `S${server} has ${hash}`).join(", ");
  const headline = `Replicas diverged at applied index ${replicas[0]!.position}`;
  return {
    id: { check: "replica-divergence" },
    cause: "two states differ at one position",
    headline,
    suspectDisks: [...odd.values()].map(({ server, agreedMs }) => ({ server, sinceMs: agreedMs })),
    reason: [
      `the state hashes differ at index ${replicas[0]!.position}: ${hashes}`,
      ...[...odd.values()].slice(0, 2).flatMap((replica) => storyOf(replica, record)),
    ].join("\n"),
  };
}

/** Lines about the events that replace or rewrite a server's state. */
const rewrites = /snapshot|restor|truncat|conflict|compact|suffix/i;

const nameOf = (fault: string) =>
  fault.replace(/^cut to .*/, "partitioned").replace(/^slow to .*/, "slow links");

/** Says when a server last matched another one, and what has happened to it since. */
function storyOf({ server, agreedMs, agreedPosition }: Replica, record: ClusterRecord) {
  const spans = record.faults
    .filter((each) => each.server === server && (each.toMs ?? Infinity) > agreedMs)
    .map(({ fault, fromMs }) => `${nameOf(fault)} at ${seconds(fromMs)}`);
  const faults = [...new Set(spans)].slice(-4).join(", ") || "none";
  const agreed =
    agreedMs === 0
      ? "was never seen to agree with another replica; its faults"
      : `last agreed with a peer at index ${agreedPosition} (${seconds(agreedMs)}); faults since`;
  const lines = record.lines
    .filter((line) => line.server === server && line.atMs > agreedMs && rewrites.test(line.text))
    .slice(-2)
    .map(({ atMs, text }) => `S${server} printed at ${seconds(atMs)}: ${shownLine(text)}`);
  return [`S${server} ${agreed}: ${faults}`, ...lines];
}
