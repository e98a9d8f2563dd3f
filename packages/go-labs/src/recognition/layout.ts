// Tells runtime/network_layouts.go where the fields are that it cannot find by their names.
import { methodNames } from "@raft-stress/go/raft";
import type { Reading, Rpc } from "./handlers.ts";
import { usualNames } from "./usual.ts";

/** Returns the value of RAFT_STRESS_NAMES. It is empty for a lab with the usual names. */
export function layoutOf(all: readonly Rpc[]): string {
  const rpcs = all.filter(({ basis }) => basis !== "guess");
  const methods = rpcs
    .filter(({ basis }) => basis !== "usual")
    .map(({ method, kind }) => `${method} method=${methodNames[kind]}`);
  const byType = new Map<string, Reading[]>();
  for (const { request, reply, readings } of rpcs)
    for (const reading of readings.filter(({ basis }) => basis !== "guess")) {
      const { type } = reading.part === "reply" ? reply : request;
      byType.set(type, [...(byType.get(type) ?? []), reading]);
    }
  const fields = [...byType]
    .filter(([, readings]) => readings.some(({ basis }) => basis !== "usual"))
    .flatMap(([type, readings]) => linesOf(readings).map((line) => `${type} ${line}`));
  return [...new Set([...methods, ...fields])].join("\n");
}

function linesOf(readings: readonly Reading[]): readonly string[] {
  const lines = readings.map(({ part, role, field }) => {
    const meaning = part === "entry" ? "entryterm" : usualNames().get(role)![0];
    return `${meaning}=${field.path}`;
  });
  const accepted = readings.flatMap(({ field, yes = [] }) =>
    yes.map((name) => field.constants?.[name] ?? { true: "1", false: "0" }[name] ?? name),
  );
  return accepted.length === 0 ? lines : [...lines, `accepted=\t${accepted.join("\t")}\t`];
}
