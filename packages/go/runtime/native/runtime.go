// Functions that are called from the changed places of Go's runtime; see src/native/library.ts.

package runtime

import (
	kernel "SYSCALL"
	"internal/goarch"
	"unsafe"
)

const (
	// Virtual nanoseconds that a read of the clock and a switch to a goroutine take. Without them,
	// loops that never sleep would do endless work in no time.
	raftStressReadNs   = 5000
	raftStressSwitchNs = 5000
	// The first reads after all goroutines have waited take as long as on a real machine.
	raftStressQuickReads  = 10_000
	raftStressQuickReadNs = 50
	// A goroutine that reads the clock for longer than this lets others run, as Go's threads do.
	raftStressSliceNs = 10e6
	// A goroutine that has allocated so many bytes has computed for about this time.
	raftStressWorkBytes = 1 << 20
	raftStressWorkNs    = 5e6
	// Virtual nanoseconds that it takes to open a file.
	raftStressOpenNs = 50_000
	// The number of processors that programs see.
	raftStressProcessors = 4
)

// raftStress contains the settings from the environment, and the state of a run.
var raftStress struct {
	// One source of random numbers for all threads.
	random m
	// At which report the program panics, and how many reports there were.
	panicAt, reports uint64
	// Virtual nanoseconds that encoding a byte takes.
	byteNs uint64
	// The time that all work takes is divided by this.
	speed uint64
	// Timers end at a multiple of these nanoseconds, if all goroutines wait until then.
	tick uint64
	// Whether fd 3 leads to the host.
	hasHost uint64
	// Addresses of the variables that make instrumented code panic.
	violated      [64]uint64
	violatedCount int
	// Address of the reports that are numbers: their count, then the numbers.
	numbers uint64
	// Time of the start and of the latest switch to a goroutine.
	start, switched int64
	// The goroutine that runs, or the last one.
	running *g
	// Number and hash of the moments at which all goroutines waited, and the duration of the latest
	// wait and of all.
	waits, hash      uint64
	lastWait, waited int64
	// Reads of the clock since the latest wait.
	reads uint64
	// How often a goroutine has continued.
	switches uint64
	// Child processes that were started, and those of them that have not been waited for.
	started, children int32
	// Whether it has used sockets.
	hasSockets bool
	// Whether it has done what is not simulated: 1 or 0.
	needsRealTime uint64
	// What GOMAXPROCS returns.
	processors int
	// The times since which virtual time follows real time.
	realStart, virtualStart int64
	// The goroutine that collects garbage, whether it does, and the size of the heap at which it
	// does so again.
	collector  *g
	collecting bool
	collectAt  uint64
	// The goroutine that waits for a signal.
	signalWaiter guintptr
	// Threads that have waited in a system call for long.
	blocked int32
}

// raftStressStart reads the settings and fills a seed. It runs before there is a heap.
func raftStressStart(seed []byte) {
	s := &raftStress
	for i := range seed {
		seed[i] = byte(i + 1)
	}
	var memory, startMs uint64
	s.speed = 1
	for i := argc + 1; argv_index(argv, i) != nil; i++ {
		const prefix = "RAFT_STRESS_"
		each := gostringnocopy(argv_index(argv, i))
		if len(each) < len(prefix) || each[:len(prefix)] != prefix {
			continue
		}
		each = each[len(prefix):]
		raftStressSet(each, "PANIC_AT=", &s.panicAt)
		raftStressSet(each, "BYTE_NS=", &s.byteNs)
		raftStressSet(each, "SPEED=", &s.speed)
		raftStressSet(each, "TICK=", &s.tick)
		raftStressSet(each, "HOST=", &s.hasHost)
		raftStressSet(each, "MEMORY=", &memory)
		raftStressSet(each, "START_MS=", &startMs)
		if each == "HOST=1" {
			// Child processes inherit the variable, but not the descriptor.
			*unsafe.StringData(each[5:]) = '0'
		}
		if len(each) > 5 && each[:5] == "SEED=" {
			for j := 5; j < len(each); j++ {
				at := j % len(seed)
				seed[at] = seed[at]*31 + each[j]
			}
		}
	}
	salt := *(*uint64)(unsafe.Pointer(&seed[0]))
	raftStressAssign(&s.random.cheaprand, salt)
	s.random.chacha8.Init64([4]uint64{salt, *(*uint64)(unsafe.Pointer(&seed[8]))})
	faketime = max(faketime, int64(startMs)*1e6)
	s.start = faketime
	s.processors = raftStressProcessors
	if s.hasHost != 0 {
		const setFlags, closeOnExec = 2, 1
		fcntl(raftStressHost, setFlags, closeOnExec)
		// The program ends with the host.
		const prctl, setDeathSignal, kill = goarch.IsAmd64*157 + goarch.IsArm64*167, 1, 9
		kernel.Syscall6(prctl, setDeathSignal, kill, 0, 0, 0, 0)
	}
	if memory != 0 && !raceenabled {
		const prlimit, data = goarch.IsAmd64*302 + goarch.IsArm64*261, 2
		limit := [2]uint64{memory, memory}
		kernel.Syscall6(prlimit, 0, data, uintptr(unsafe.Pointer(&limit)), 0, 0, 0)
	}
}

// raftStressAssign sets a field whose type depends on the version of Go.
func raftStressAssign[T uint32 | uint64](to *T, value uint64) { *to = T(value) }

func raftStressSet(text, name string, to *uint64) {
	if len(text) > len(name) && text[:len(name)] == name {
		text = text[len(name):]
		*to = raftStressNumber(unsafe.Pointer(unsafe.StringData(text)), int32(len(text)))
	}
}

//go:nosplit
func raftStressNumber(p unsafe.Pointer, n int32) (value uint64) {
	for i := int32(0); i < n; i++ {
		value = value*10 + uint64(*(*byte)(add(p, uintptr(i)))-'0')
	}
	return
}

// raftStressSource returns the thread whose random numbers to use. The program gets the same
// numbers in each thread. The runtime, when it holds a lock, gets those of the thread: how many it
// takes there depends on how threads compete and on what they have cached.
//
//go:nosplit
func raftStressSource() *m {
	if mp := getg().m; mp.locks != 0 || raftStress.collecting {
		return mp
	}
	return &raftStress.random
}

// raftStressReadClock is called when the program looks at the clock.
func raftStressReadClock() {
	if raftStress.reads++; raftStress.reads <= raftStressQuickReads {
		faketime += raftStressQuickReadNs
	} else {
		faketime += raftStressReadNs / int64(raftStress.speed)
	}
	if faketime-raftStress.switched > raftStressSliceNs {
		raftStress.switched = faketime
		if gp := getg(); gp == gp.m.curg && gp.m.locks == 0 && gp.m.preemptoff == "" {
			Gosched()
		}
	}
}

// raftStressNano reads the monotonic clock for the program.
//
//go:linkname raftStressNano
func raftStressNano() int64 {
	raftStressReadClock()
	return nanotime()
}

// raftStressSwitch is called when a goroutine continues.
func raftStressSwitch(gp *g) {
	s := &raftStress
	// Otherwise timers would end, and the program would run beside the collector.
	if !s.collecting {
		faketime += raftStressSwitchNs / int64(s.speed)
	}
	s.switched = faketime
	s.switches++
	raftStressSignal()
	// Its type depends on the version of Go.
	left := (*int64)(unsafe.Pointer(&getg().m.p.ptr().mcache.nextSample))
	if s.running != nil {
		s.running.raftStressWork = raftStressWorkBytes - *left
	}
	s.running = gp
	*left = raftStressWorkBytes - gp.raftStressWork
}

// raftStressCompute lets time pass when a goroutine has allocated raftStressWorkBytes. Others run
// when it next calls a function.
func raftStressCompute(mp *m) {
	if gp := mp.curg; gp == getg() && !raftStress.collecting {
		faketime += raftStressWorkNs / int64(raftStress.speed)
		gp.preempt = true
		gp.stackguard0 = stackPreempt
	}
}

// The file descriptor for reports to the host.
const raftStressHost = 3

// The kinds of reports; src/native/reports.ts reads them.
const (
	raftStressText = 1 + iota
	raftStressNumbers
	raftStressEnd
)

// Reports wait here until there are enough for a write.
var raftStressBuffer struct {
	used  uintptr
	bytes [1 << 16]byte
}

// raftStressSend sends a report to the host: its kind, its length in bytes, the time since the
// start, and the content, up to a multiple of 4 bytes.
//
//go:nowritebarrierrec
func raftStressSend(kind int32, content unsafe.Pointer, length uintptr) {
	const headBytes = 16
	b := &raftStressBuffer
	if raftStress.hasHost == 0 {
		return
	}
	padded := (length + 3) &^ 3
	if b.used+headBytes+padded > uintptr(len(b.bytes)) {
		raftStressFlush()
	}
	head := unsafe.Pointer(&b.bytes[b.used])
	*(*[2]int32)(head) = [2]int32{kind, int32(length)}
	*(*int64)(add(head, 8)) = faketime - raftStress.start
	b.used += headBytes
	if b.used+padded > uintptr(len(b.bytes)) {
		raftStressFlush()
		raftStressWrite(content, length)
		var zeros int32
		raftStressWrite(unsafe.Pointer(&zeros), padded-length)
		return
	}
	memmove(unsafe.Pointer(&b.bytes[b.used]), content, length)
	b.used += padded
}

//go:nowritebarrierrec
func raftStressFlush() {
	raftStressWrite(unsafe.Pointer(&raftStressBuffer.bytes), raftStressBuffer.used)
	raftStressBuffer.used = 0
}

//go:nowritebarrierrec
func raftStressWrite(p unsafe.Pointer, n uintptr) {
	for n > 0 {
		done := write1(raftStressHost, p, int32(n))
		if done == -4 { // interrupted by a signal
			continue
		}
		if done <= 0 {
			// The host has ended.
			raftStress.hasHost = 0
			return
		}
		p, n = add(p, uintptr(done)), n-uintptr(done)
	}
}

// raftStressExit is called before the program ends or prints stacks.
//
//go:nowritebarrierrec
func raftStressExit() {
	const clockGettime, processorTime = goarch.IsAmd64*228 + goarch.IsArm64*113, 2
	var used [2]int64
	kernel.Syscall6(clockGettime, processorTime, uintptr(unsafe.Pointer(&used)), 0, 0, 0, 0)
	s := &raftStress
	end := [8]uint64{
		s.waits, s.hash, uint64(s.lastWait), uint64(used[0]*1e9 + used[1]), uint64(s.started),
		uint64(uintptr(unsafe.Pointer(&s.switches))), s.needsRealTime, uint64(s.waited),
	}
	raftStressSend(raftStressEnd, unsafe.Pointer(&end), unsafe.Sizeof(end))
	raftStressFlush()
}

// raftStressPrint handles what is printed to stderr. Instrumented code prints messages for the
// host, whose first byte is below 7.
//
//go:nowritebarrierrec
func raftStressPrint(p unsafe.Pointer, n int32) bool {
	if n == 0 || *(*byte)(p) == 0 || *(*byte)(p) > 6 {
		return false
	}
	s := &raftStress
	text, length := add(p, 1), n-1
	switch *(*byte)(p) {
	case 1:
		if s.reports++; s.reports == s.panicAt {
			for _, address := range s.violated[:s.violatedCount] {
				*(*int32)(unsafe.Pointer(uintptr(address))) = 1
			}
		}
		if length > 0 {
			raftStressSend(raftStressText, text, uintptr(length))
		} else if s.numbers != 0 {
			numbers := unsafe.Pointer(uintptr(s.numbers))
			raftStressSend(raftStressNumbers, add(numbers, 4), 4*uintptr(*(*int32)(numbers)))
		}
	case 2:
		faketime += int64(raftStressNumber(text, length) * s.byteNs / s.speed)
	case 3:
		if s.violatedCount < len(s.violated) {
			s.violated[s.violatedCount] = raftStressNumber(text, length)
			s.violatedCount++
		}
	case 4:
		s.numbers = raftStressNumber(text, length)
	case 5:
		raftStressHide(getg())
	case 6:
		raftStressShow(getg())
	}
	return true
}

// raftStressIdle lets time pass when no goroutine can run. It returns false in a deadlock.
func raftStressIdle() bool {
	s := &raftStress
	if s.collecting {
		osyield()
		return true
	}
	if gcController.heapLive.Load() > s.collectAt && s.collector != nil {
		s.collecting = true
		ready(s.collector, 0, false)
		return true
	}
	if raftStressSignal() {
		return true
	}
	if s.children != 0 {
		return raftStressFollow()
	}
	others := int32(0)
	for yields := 0; yields < 10_000; yields++ {
		// Threads that have just given the processor away must not wake up later.
		others = raftStressOthers()
		if s.blocked = min(s.blocked, others); others <= s.blocked {
			return raftStressJump()
		}
		osyield()
	}
	s.blocked = others
	return raftStressFollow()
}

// raftStressOthers returns the number of other threads that are not idle.
func raftStressOthers() int32 {
	lock(&sched.lock)
	others := mcount() - sched.nmidle - sched.nmidlelocked - sched.nmsys - 1
	unlock(&sched.lock)
	others -= int32(extraMLength.Load()) // the spare thread for calls from C
	return others
}

// raftStressAwaitSignal waits for a signal after signal.Notify. Go would wait in a thread, which
// wakes up at another moment in each run.
func raftStressAwaitSignal() {
	raftStress.signalWaiter.set(getg())
	gopark(nil, nil, waitReasonZero, traceBlockGeneric, 1)
}

// raftStressSignal ends that wait if a signal has arrived, and reports whether it did.
func raftStressSignal() bool {
	waiter := raftStress.signalWaiter.ptr()
	if waiter == nil || sig.note.key == 0 {
		return false
	}
	raftStress.signalWaiter = 0
	ready(waiter, 0, false)
	return true
}

// raftStressThread is called before another thread gets the processor. It waits until threads that
// have just given it away are idle: otherwise a new one would start in some runs, and its memory
// changes the addresses of objects.
func raftStressThread() {
	for yields := 0; yields < 1000 && raftStressOthers() > max(raftStress.blocked, 0); yields++ {
		osyield()
	}
}

// raftStressJump sets the clock to the next timer.
func raftStressJump() bool {
	s := &raftStress
	when := timeSleepUntil()
	if when == maxWhen {
		return false
	}
	s.lastWait, s.reads = 0, 0
	if tick := int64(s.tick); tick > 1 {
		when = (when + tick - 1) / tick * tick
	}
	if when > faketime {
		s.lastWait = when - faketime
		s.waited += s.lastWait
		faketime = when
	}
	s.waits++
	s.hash = (s.hash ^ uint64(faketime)) * 0x9e3779b97f4a7c15
	s.hash ^= s.hash >> 29
	return true
}

// raftStressFollow lets virtual time follow real time, while a child process runs or a thread waits
// in a system call.
func raftStressFollow() bool {
	s := &raftStress
	if s.children == 0 {
		s.realStart, s.virtualStart = nanotime1(), faketime
	}
	step := int64(1e6)
	if when := timeSleepUntil(); when < faketime+step {
		step = max(when-faketime, 1)
	}
	if netpollinited() && netpollAnyWaiters() {
		list, delta := netpoll(step)
		if !list.empty() {
			injectglist(&list)
			netpollAdjustWaiters(delta)
		}
	} else {
		usleep(uint32(step/1000) + 1)
	}
	faketime = max(faketime, s.virtualStart+nanotime1()-s.realStart)
	return true
}

// raftStressChild is called when a child process has started (1) or was waited for (-1).
//
//go:linkname raftStressChild
func raftStressChild(change int32) {
	s := &raftStress
	if s.children == 0 {
		s.realStart, s.virtualStart = nanotime1(), faketime
	}
	s.children += change
	s.started += max(change, 0)
	raftStressEndIfMixed()
}

// raftStressSocket is called when the program uses a socket.
//
//go:linkname raftStressSocket
func raftStressSocket() {
	raftStress.hasSockets = true
	raftStressEndIfMixed()
}

// raftStressEndIfMixed ends a run that needs real time: other programs cannot reach its sockets,
// which are in memory.
func raftStressEndIfMixed() {
	if raftStress.started > 0 && raftStress.hasSockets {
		raftStressNeedRealTime()
	}
}

// raftStressNeedRealTime ends a run that does what is not simulated. The host then runs the test in
// real time.
//
//go:linkname raftStressNeedRealTime
func raftStressNeedRealTime() {
	if raftStress.hasHost != 0 {
		raftStress.needsRealTime = 1
		raftStressExit()
		exit(0)
	}
}

// raftStressSetProcessors is GOMAXPROCS without an effect on the scheduler.
func raftStressSetProcessors(n int) int {
	before := raftStress.processors
	if n > 0 {
		raftStress.processors = n
	}
	return before
}

// raftStressPause lets others run while a goroutine waits for something outside the program.
//
//go:linkname raftStressPause
func raftStressPause() { timeSleep(1e6) }

// raftStressOpen lets time pass when a file is opened. Programs that name files by the millisecond
// rely on that.
//
//go:linkname raftStressOpen
func raftStressOpen() { faketime += int64(raftStressOpenNs / raftStress.speed) }

// The bytes that the program allocates between two collections of garbage.
const raftStressGarbage = 16 << 20

// raftStressFullHeap returns the size of the heap at which garbage is collected even if goroutines
// can run.
func raftStressFullHeap() uint64 { return max(400<<20, 2*gcController.heapMarked) }

// raftStressCollect collects garbage when all goroutines wait. At other times this would change
// their order, and the moments would depend on the size of the environment. It takes no virtual
// time.
func raftStressCollect() {
	s := &raftStress
	s.collector = getg()
	s.collectAt = raftStressGarbage
	// Collections that the memory limit causes must not run beside the program either.
	debug.gcstoptheworld = 2
	for {
		gopark(nil, nil, waitReasonForceGCIdle, traceBlockSystemGoroutine, 1)
		tick, switches := getg().m.p.ptr().schedtick, s.switches
		gcStart(gcTrigger{kind: gcTriggerCycle, n: work.cycles.Load() + 1})
		for gcphase != _GCoff {
			Gosched()
		}
		s.collectAt = 2*gcController.heapMarked + raftStressGarbage
		getg().m.p.ptr().schedtick, s.switches = tick, switches
		s.collecting = false
	}
}

func init() { go raftStressCollect() }
