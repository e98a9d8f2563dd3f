// The overlay copies the sources into the user's module. They compile only with the native engine.
module raft-stress/cluster

go 1.23
