package raft

import (
	"test/labgob"
	"test/labrpc"
	"time"
)

type ApplyMsg struct {
	CommandValid bool
	Command      any
	CommandIndex int
}

type VoteArgs struct{ Term int }

type VoteReply struct{ Granted bool }

type Raft struct {
	term    int
	applied chan ApplyMsg
}

func Make(peers []*labrpc.ClientEnd, me int, disk *Persister, applied chan ApplyMsg) *Raft {
	rf := &Raft{applied: applied}
	time.AfterFunc(time.Second, rf.apply)
	return rf
}

func (rf *Raft) GetState() (int, bool) { return rf.term, false }

func (rf *Raft) Start(command any) (int, int, bool) { return 0, 0, false }

func (rf *Raft) Snapshot(index int, data []byte) { labgob.NewEncoder(nil).Encode(rf.term) }

func (rf *Raft) CondInstallSnapshot() {}

func (rf *Raft) Kill() {}

func (rf *Raft) Vote(args *VoteArgs, reply *VoteReply) { reply.Granted = true }

func (rf *Raft) apply() {
	for {
		rf.applied <- ApplyMsg{}
	}
}

type Clerk struct{}

func (*Clerk) Get(key string) string { return "" }
