module raft-stress/hooks

go 1.20
