import type { TestKind } from "@raft-stress/go";
import { serversKind } from "@raft-stress/go/cluster-kind";
import { labKind } from "@raft-stress/go/lab-kind";

export const testKinds: readonly TestKind[] = [labKind, serversKind];
