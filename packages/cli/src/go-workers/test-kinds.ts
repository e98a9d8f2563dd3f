import type { TestKind } from "@raft-stress/go";
import { labKind } from "@raft-stress/go-labs/kind";
import { serversKind } from "@raft-stress/go-servers/kind";

export const testKinds: readonly TestKind[] = [labKind, serversKind];
