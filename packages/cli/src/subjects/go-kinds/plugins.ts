// The kinds of Go tests besides plain ones. test-kinds.ts has the same for the worker threads.
import { labs } from "../go-labs/plugin.ts";
import { servers } from "../go-servers/plugin.ts";

export const goPlugins = [labs, servers];
