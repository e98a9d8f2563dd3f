// The overlay copies the sources into the user's module. Most labs declare this version of Go.
module raft-stress/plan

go 1.15
