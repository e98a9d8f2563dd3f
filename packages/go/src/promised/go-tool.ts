// Commit 130dbe55 exported these from this package.
export * from "@raft-stress/engine/build/go-tool";
