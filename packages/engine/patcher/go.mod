module raft-stress/patcher

go 1.20
