// Types for projects in which raft-stress is installed: npm does not install @raft-stress/raft and
// @raft-stress/kv beside it. `"types": ["raft-stress"]` in a tsconfig.json makes them known.
declare module "@raft-stress/raft" {
  export * from "raft-stress/raft";
}
declare module "@raft-stress/raft/api" {
  export * from "raft-stress/raft/api";
}
declare module "@raft-stress/kv" {
  export * from "raft-stress/kv";
}
declare module "@raft-stress/kv/api" {
  export * from "raft-stress/kv/api";
}

declare module "@raft-stress/raft/adapter" {
  export * from "raft-stress/raft/adapter";
}
