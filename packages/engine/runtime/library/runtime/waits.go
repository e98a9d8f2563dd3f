// Records whom goroutines wait for, and prints that below their stacks:
//
//	server: ["raft",0,1,false]
//	waited: 4900 ms
//	lock: taken by goroutine 9 at /src/raft/raft.go:27
//	channel: last used by goroutine 12
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

import "unsafe"

// raftStressHold says that a goroutine has a lock, and where it took it.
type raftStressHold struct {
	lock, pc uintptr
	goid     uint64
	sinceNs  int64
	// The number of goroutines that have asked for the lock after it was held for a long time.
	lateCallers int
}

// The locks that are held, by a hash of their address. One that finds its row full is left out.
var raftStressHolds [64][8]raftStressHold

func raftStressRowOf(lock uintptr) *[8]raftStressHold {
	return &raftStressHolds[uint64(lock)*0x9e3779b97f4a7c15>>58]
}

// raftStressLocking is the point before a lock is taken. It returns the place in the caller's code.
//
//go:linkname raftStressLocking
func raftStressLocking(lock unsafe.Pointer) uintptr {
	raftStressBeforeLock(uintptr(lock))
	own := &getg().raftStress
	own.lock, own.isLocking = uintptr(lock), true
	code, pc := raftStressCaller(raftStressQuietCode)
	raftStressOvertake(code, pc, raftStressBefore)
	return pc
}

//go:linkname raftStressLocked
func raftStressLocked(lock unsafe.Pointer, pc uintptr) {
	getg().raftStress.isLocking = false
	getg().raftStress.poll.locks++
	row := raftStressRowOf(uintptr(lock))
	for i := range row {
		if row[i].lock == 0 {
			row[i] = raftStressHold{uintptr(lock), pc, getg().goid, raftStressNow(), 0}
			return
		}
	}
}

// raftStressUnlocked is the point after a lock is released, which any goroutine may do.
//
//go:linkname raftStressUnlocked
func raftStressUnlocked(lock unsafe.Pointer) {
	var found *raftStressHold
	for i, row := 0, raftStressRowOf(uintptr(lock)); i < len(row); i++ {
		if row[i].lock == uintptr(lock) {
			if found = &row[i]; found.goid == getg().goid {
				break
			}
		}
	}
	if found != nil {
		found.lock = 0
	}
	getg().raftStress.poll.unlocked()
	raftStressPointAfter()
}

// raftStressUse is called when a goroutine sends to a channel or receives from it.
func raftStressUse(c *hchan, isSend bool) {
	// See raftStressClosing.
	if c == nil || c.closed != 0 {
		return
	}
	if isSend {
		c.raftStressSender = getg().goid
	} else {
		c.raftStressReceiver = getg().goid
	}
}

// raftStressNoteWait notes that a lab's own code blocks, other than in time.Sleep or in an RPC.
func raftStressNoteWait() {
	if raftStressTesterFiles == "" || getg().raftStress.isLate {
		return
	}
	if code, _ := raftStressCaller(raftStressQuietCode); code == raftStressUserCode {
		RaftStressNote("wait", false, nil)
	}
}

// raftStressShowWait is called after the stack of a goroutine is printed. The stacks that programs
// get from runtime.Stack stay as they are, because some parse them.
func raftStressShowWait(gp *g) {
	isOurs := panicking.Load() != 0 || raftStressIsPrinting
	if isOurs {
		raftStressShowServer(gp)
		raftStressShowCloser(gp)
	}
	if !isOurs || readgstatus(gp)&^_Gscan != _Gwaiting {
		return
	}
	print("waited: ", (raftStressNow()-gp.waitsince)/1e6, " ms\n")
	for _, hold := range raftStressRowOf(gp.raftStress.lock) {
		if gp.waitreason.isMutexWait() && hold.lock == gp.raftStress.lock && hold.pc != 0 {
			file, line := funcline1(findfunc(hold.pc-1), hold.pc-1, false)
			print("lock: taken by goroutine ", hold.goid, " at ", file, ":", line, "\n")
		}
	}
	if gp.waitreason == waitReasonChanSend || gp.waitreason == waitReasonChanReceive {
		other := raftStressChannelOf(gp).raftStressSender
		if gp.waitreason == waitReasonChanSend {
			other = raftStressChannelOf(gp).raftStressReceiver
		}
		if other != 0 {
			print("channel: last used by goroutine ", other, "\n")
		}
	}
}
