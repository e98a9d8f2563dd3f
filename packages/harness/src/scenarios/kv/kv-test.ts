import type { ClusterSizes } from "@raft-stress/results";
import type { LabTest, Part, ServiceUnderTest } from "../lab/lab-test.ts";

/**
 * `kv2024`: the service with Get, Put and Append, 2020 to 2024. `kv2025`: the service with
 * versions, since 2025. `rsm`: the replicated state machine between that service and Raft.
 */
type Edition = "kv2024" | "kv2025" | "rsm";

export interface KvTest extends LabTest {
  readonly edition: Edition;
}

export function kvTest(
  edition: Edition,
  part: Part,
  name: string,
  title: string,
  servers: ClusterSizes,
  service: ServiceUnderTest,
  run: LabTest["run"],
): KvTest {
  return {
    edition,
    name: `Test${name}${part}`,
    // The key/value lab was numbered 3 until 2023, and 4 since then.
    alias: `Test${name}4${part[1]}`,
    part,
    title,
    servers,
    reliable: true,
    snapshots: true,
    service,
    run,
  };
}
