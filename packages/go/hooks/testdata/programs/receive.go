// The hook that reports a received message must not evaluate its target again.
package main

import "sync/atomic"

type ApplyMsg struct{ CommandIndex int }

func main() {
	applied := make(chan ApplyMsg, 2)
	applied <- ApplyMsg{1}
	applied <- ApplyMsg{2}
	close(applied)
	var count int32
	messages := map[int32]ApplyMsg{}
	select {
	case messages[atomic.AddInt32(&count, 1)] = <-applied:
	}
	for messages[atomic.AddInt32(&count, 1)] = range applied {
	}
	if count != 2 || messages[1].CommandIndex != 1 || messages[2].CommandIndex != 2 {
		panic("the messages are in the wrong places")
	}
}
