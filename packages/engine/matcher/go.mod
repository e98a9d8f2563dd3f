module raft-stress/matcher

go 1.20
