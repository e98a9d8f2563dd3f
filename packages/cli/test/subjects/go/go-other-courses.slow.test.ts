// A lab in the shape of CMU's 15-440: the network has another name, and nothing is persisted.
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

const read = (name: string) =>
  readFileSync(new URL(`../../../../../examples/go-lab/${name}`, import.meta.url), "utf8");
const moduleName = /^module (\S+)/.exec(read("go.mod"))![1];
const renamed = (name: string) => read(`labrpc/${name}`).replace(/^package labrpc/m, "package rpc");

const grantsAllVotes = `package raft

import "${moduleName}/rpc"

type ApplyCommand struct { Index int; Command interface{} }
type VoteArgs struct{ Term, LastLogIndex, LastLogTerm int }
type VoteReply struct { Term int; VoteGranted bool }
type Raft struct { peers []*rpc.ClientEnd; me int }

func NewPeer(peers []*rpc.ClientEnd, me int, applied chan ApplyCommand) *Raft {
	return &Raft{peers, me}
}
func (rf *Raft) GetState() (int, int, bool) { return rf.me, 1, false }
func (rf *Raft) PutCommand(interface{}) (int, int, bool) { return 0, 1, false }
func (rf *Raft) RequestVote(args *VoteArgs, reply *VoteReply) { *reply = VoteReply{1, true} }
func (rf *Raft) campaign() {
	rf.peers[0].Call("Raft.RequestVote", &VoteArgs{Term: 1}, &VoteReply{})
}
`;
const test = `package raft

import ("testing"; "${moduleName}/rpc")

func TestVotes(t *testing.T) {
	network := rpc.MakeNetwork()
	var all []*Raft
	for me := 0; me < 3; me++ {
		var ends []*rpc.ClientEnd
		for to := 0; to < 3; to++ {
			ends = append(ends, network.MakeEnd(3*me+to))
			network.Connect(3*me+to, to)
			network.Enable(3*me+to, true)
		}
		all = append(all, NewPeer(ends, me, make(chan ApplyCommand)))
		server := rpc.MakeServer()
		server.AddService(rpc.MakeService(all[me]))
		network.AddServer(me, server)
	}
	all[1].campaign()
	all[2].campaign()
}
`;

it.runIf(has("go"))("a lab with a renamed labrpc gets the invariants", async () => {
  const cwd = project({
    "go.mod": read("go.mod"),
    "labgob/labgob.go": read("labgob/labgob.go"),
    "rpc/rpc.go": renamed("labrpc.go"),
    "rpc/forward.go": renamed("forward.go"),
    "raft/raft.go": grantsAllVotes,
    "raft/raft_test.go": test,
  });
  const { stdout, stderr } = await execute(["--go", "raft", "-n", "1"], { cwd });
  expect(stdout, stderr).toContain("S0 voted for S1 and for S2 in term 1");
  expect(stderr).toContain("not checked: Write-Ahead Rule");
});
