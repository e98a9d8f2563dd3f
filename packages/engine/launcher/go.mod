module raft-stress/launcher

go 1.23
