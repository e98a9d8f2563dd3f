// The kinds of Go tests besides plain ones. test-kinds.ts has the same for the worker threads.
import { labs } from "@raft-stress/go-labs/plugin";
import { servers } from "@raft-stress/go-servers/plugin";

export const goPlugins = [labs, servers];
