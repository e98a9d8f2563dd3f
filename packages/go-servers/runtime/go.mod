// Keeps these files out of a module of the user that has raft-stress in a folder. They compile only
// as parts of other packages.
module raft-stress/go-servers

go 1.20
