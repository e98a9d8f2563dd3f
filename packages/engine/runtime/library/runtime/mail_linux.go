// Mail between the processes of a run, for the sockets of package net.

package runtime

import "unsafe"

// raftStressMailHead precedes the content of each message.
type raftStressMailHead struct {
	kind, from, link, length int32
	// The sender's machine, and how long a healthy network takes from there.
	machine, latencyNs int32
	sentNs             int64
}

// The kind of mail that announces the end of a process. Package net defines the others.
const raftStressMailEnded = 0

// raftStressMailBlocks is the memory for mail. Blocks are numbered from 1 on.
type raftStressMailBlocks struct {
	// The list of free blocks, and the number of blocks that have ever been used.
	free, made uint32
	blocks     [1 << 17]struct {
		next, used uint32
		bytes      [1016]byte
	}
}

// raftStressInbox is a list of blocks, with the number of bytes that were read of the first.
type raftStressInbox struct {
	first, last, read uint32
	hasReceiver       bool
}

// raftStressReceiver is the goroutine that takes the mail of this process.
var raftStressReceiver struct {
	run    func()
	parked gList
}

// raftStressStartReceiver starts the goroutine once there are several processes, and package net
// has given its function.
//
//go:linkname raftStressStartReceiver
func raftStressStartReceiver(run func()) {
	if run != nil {
		raftStressReceiver.run = run
	}
	inbox := &raftStressShared.processes[raftStressSelf.slot].inbox
	if !inbox.hasReceiver && raftStressReceiver.run != nil && !raftStressIsAlone() {
		inbox.hasReceiver = true
		go raftStressRunReceiver()
	}
}

// As a function of the runtime, it is not listed among the program's goroutines.
func raftStressRunReceiver() { raftStressReceiver.run() }

// raftStressWakeReceiver readies the goroutine if there is mail, and reports whether it did.
func raftStressWakeReceiver() bool {
	inbox := &raftStressShared.processes[raftStressSelf.slot].inbox
	if inbox.first == 0 || raftStressReceiver.parked.empty() {
		return false
	}
	ready(raftStressReceiver.parked.pop(), 0, false)
	return true
}

// raftStressPost sends mail to a process. It is lost if that has ended.
//
//go:linkname raftStressPost
func raftStressPost(number, kind, link int32, content []byte) {
	mp := acquirem()
	if to := raftStressFind(number); to != nil && to.state == raftStressAlive {
		to.deliver(&raftStressShared.processes[raftStressSelf.slot], kind, link, content)
	}
	releasem(mp)
}

// raftStressAnnounceEnd drops the mail of a process that has ended, and notifies the others.
func raftStressAnnounceEnd(dead *raftStressProcess) {
	shared := raftStressShared
	if mail := &shared.mail; dead.inbox.first != 0 {
		mail.blocks[dead.inbox.last].next, mail.free = mail.free, dead.inbox.first
	}
	for i := range shared.processes[:shared.usedSlots] {
		if each := &shared.processes[i]; each.state == raftStressAlive && each.inbox.hasReceiver {
			each.deliver(dead, raftStressMailEnded, 0, nil)
		}
	}
}

func (p *raftStressProcess) deliver(from *raftStressProcess, kind, link int32, content []byte) {
	head := raftStressMailHead{kind, from.number, link, int32(len(content)), from.machine, 0, faketime}
	if from.machine != p.machine {
		head.latencyNs = raftStressLatency()
	}
	p.due = min(p.due, faketime+int64(head.latencyNs))
	p.inbox.append(unsafe.Slice((*byte)(unsafe.Pointer(&head)), unsafe.Sizeof(head)))
	p.inbox.append(content)
}

func (inbox *raftStressInbox) append(bytes []byte) {
	mail := &raftStressShared.mail
	for len(bytes) > 0 {
		last := &mail.blocks[inbox.last]
		if inbox.first == 0 || int(last.used) == len(last.bytes) {
			fresh := mail.allocate()
			if inbox.first == 0 {
				inbox.first = fresh
			} else {
				last.next = fresh
			}
			inbox.last, last = fresh, &mail.blocks[fresh]
			last.next, last.used = 0, 0
		}
		copied := copy(last.bytes[last.used:], bytes)
		last.used += uint32(copied)
		bytes = bytes[copied:]
	}
}

func (mail *raftStressMailBlocks) allocate() uint32 {
	if block := mail.free; block != 0 {
		mail.free = mail.blocks[block].next
		return block
	}
	if mail.made++; int(mail.made) == len(mail.blocks) {
		raftStressEndForRealTime("has more than 128 MB in flight between processes")
	}
	return mail.made
}

// raftStressReadMail fills a buffer with the next bytes of mail, and waits for them.
//
//go:linkname raftStressReadMail
func raftStressReadMail(bytes []byte) {
	mail, inbox := &raftStressShared.mail, &raftStressShared.processes[raftStressSelf.slot].inbox
	for len(bytes) > 0 {
		if inbox.first == 0 {
			raftStressParkIn(&raftStressReceiver.parked)
			continue
		}
		first := &mail.blocks[inbox.first]
		copied := copy(bytes, first.bytes[inbox.read:first.used])
		bytes = bytes[copied:]
		if inbox.read += uint32(copied); inbox.read == first.used {
			inbox.first, first.next, mail.free, inbox.read = first.next, mail.free, inbox.first, 0
		}
	}
}
