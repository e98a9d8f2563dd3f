import type { RunFailure } from "@raft-stress/results";

/** Gives its own identity to the tester's complaint about a delivery around a restart. */
export function fromInstance(instance: "killed" | "restarted", failure: RunFailure): RunFailure {
  return {
    ...failure,
    id: { ...failure.id, check: `${instance}-instance` },
    cause: `${failure.cause} (from the ${instance} instance of the server)`,
  };
}
