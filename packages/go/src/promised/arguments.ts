// Commit b704044 exported these from this package.
export * from "@raft-stress/engine/arguments";
