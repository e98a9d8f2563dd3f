// The lines of the sources at which goroutines can be late. Only a watched run keeps track of them:
// an experiment, or a run with slow lines. That allocates nothing and draws no random number, so a
// run is the same whether it is watched or not.

package runtime

import "unsafe"

// raftStressPhase says when a goroutine is late at a line; see variation/slow-lines.ts.
type raftStressPhase uint8

const (
	raftStressBefore raftStressPhase = iota
	// After the line has unlocked or started something, or after a wait in it.
	raftStressAfter
	// The line is a go statement, and the new goroutine is late.
	raftStressAtStart
	// The line is an RPC of a lab, and its reply is late.
	raftStressAtReply
	// The line sets a timer, which is late; see late_timers.go.
	raftStressAtTimer
	// No goroutine is late at these lines, which make a choice; see choices.go.
	raftStressAtMap
	raftStressAtSelect
)

type raftStressLine struct {
	// The path of the file. A string would make the collector read the whole table.
	path, pathLength uintptr
	number           int
	phase            raftStressPhase
	visits           uint32
	// Its position among the lines that the schedule could make slow, from 1.
	rank uint64

	// Whether RAFT_STRESS_LINES names it, whether it is slow for that reason, and has been so.
	isGiven, isSlow, wasSlow bool
	// It is slow only at this visit, if that is not 0, and at one in `rarity` visits.
	visit, rarity uint64
	// 0 lets all others run until they wait. Unless hasDelay, the seed chooses each length.
	hasDelay bool
	delayNs  int64
}

// raftStressPosition is a visit of a line. Line 0 stands for all code that is not the user's.
type raftStressPosition struct {
	line  uint16
	visit uint32
}

var raftStressLines struct {
	last uint16
	all  [1 << 13]raftStressLine
	// The lines of the return addresses that were seen last.
	known [1 << 13]struct {
		key  uint64
		line uint16
	}
}

// The value of RAFT_STRESS_LINES: for each line "phase,number,hasDelay,delayNs,visit,rarity,end of
// the path;".
var raftStressGivenLines string

// file does without unsafe.String, which may panic: the scheduler must not reach code that does.
func (line *raftStressLine) file() string { return *(*string)(unsafe.Pointer(&line.path)) }

func (line *raftStressLine) isSlowAt(visit uint32) bool {
	return line.isSlow && (line.visit == 0 || line.visit == uint64(visit))
}

// raftStressLineOf returns the position in the table for a return address on the stack.
func raftStressLineOf(pc uintptr, phase raftStressPhase) uint16 {
	if pc == 0 {
		return 0
	}
	key := uint64(pc)<<3 | uint64(phase)
	known := &raftStressLines.known[key*raftStressGolden>>51]
	if known.key != key {
		file, number := raftStressSourceAt(pc)
		known.key, known.line = key, raftStressAddLine(file, number, phase)
	}
	return known.line
}

func raftStressAddLine(file string, number int, phase raftStressPhase) uint16 {
	lines := &raftStressLines
	for i := uint16(1); i <= lines.last; i++ {
		if each := &lines.all[i]; each.number == number && each.phase == phase && each.file() == file {
			return i
		}
	}
	if int(lines.last) == len(lines.all)-1 {
		return 0
	}
	lines.last++
	line := &lines.all[lines.last]
	line.path, line.pathLength = uintptr(unsafe.Pointer(unsafe.StringData(file))), uintptr(len(file))
	line.number, line.phase = number, phase
	line.readGiven()
	return lines.last
}

// readGiven takes the settings of the line from raftStressGivenLines, if that names it.
func (line *raftStressLine) readGiven() {
	for rest := raftStressGivenLines; rest != ""; {
		var numbers [6]uint64
		for at := 0; at < len(numbers); rest = rest[1:] {
			if rest[0] == ',' {
				at++
			} else {
				numbers[at] = numbers[at]*10 + uint64(rest[0]-'0')
			}
		}
		length := 0
		for rest[length] != ';' {
			length++
		}
		file, end := line.file(), rest[:length]
		rest = rest[length+1:]
		isFile := file == end || raftStressHasSuffix(file, end) && file[len(file)-length-1] == '/'
		if isFile && numbers[0] == uint64(line.phase) && numbers[1] == uint64(line.number) {
			line.isGiven, line.isSlow = true, raftStressSchedule.isMasked == 0
			line.hasDelay, line.delayNs = numbers[2] != 0, int64(numbers[3])
			line.visit, line.rarity = numbers[4], numbers[5]
		}
	}
}

// raftStressLinesHash returns a hash of the innermost lines on the stack, outside the runtime.
// Return addresses would depend on what is inlined, which code hooks and print statements change.
//
//go:noinline
func raftStressLinesHash() (hash uint64) {
	const maxLines = 20
	var pcs [2 * maxLines]uintptr
	lines := 0
	for _, pc := range pcs[:callers(1, pcs[:])] {
		file, number := funcline1(findfunc(pc-1), pc-1, false)
		if lines < maxLines && !raftStressIsInLibrary(file, "runtime/") {
			// The linker stores each path once.
			path := uintptr(unsafe.Pointer(unsafe.StringData(file)))
			hash = raftStressMix(hash ^ uint64(path)<<20 ^ uint64(number))
			lines++
		}
	}
	return hash
}

// raftStressIsInlinedLibrary reports whether a file is one of those whose functions have points or
// waits and may be inlined into the user's.
func raftStressIsInlinedLibrary(file string) bool {
	return raftStressIsInLibrary(file, "sync/", "context/", "internal/", "time/", "runtime/") ||
		raftStressHasSuffix(file, "/zz_raft_stress_schedule.go")
}

// raftStressIsInLibrary reports whether a file is below one of these standard library folders.
func raftStressIsInLibrary(file string, folders ...string) bool {
	own := findfunc(raftStressAddressOfMix())
	root, _ := funcline1(own, own.entry(), false)
	root = root[:len(root)-len("runtime/zz_raft_stress_orders.go")]
	for _, folder := range folders {
		if raftStressHasPrefix(file, root) && raftStressHasPrefix(file[len(root):], folder) {
			return true
		}
	}
	return false
}

func raftStressAddressOfMix() uintptr {
	function := raftStressMix
	return (*(**funcval)(unsafe.Pointer(&function))).fn
}

// raftStressVisit counts a visit of a line by the running goroutine.
func raftStressVisit(line uint16) raftStressPosition {
	raftStressLines.all[line].visits++
	return raftStressPosition{line, raftStressLines.all[line].visits}
}

// raftStressParking is called before a goroutine waits. When it can run again and others go first,
// it is late after this line. One that waits for a lock is still late before that.
func raftStressParking() {
	raftStressNoteWait()
	if own := &getg().raftStress; !own.isLate {
		own.freeSteps = 0
		own.poll.hasActed = own.poll.hasActed || !own.isLocking
	}
	if gp := getg(); raftStressSchedule.isWatched != 0 && raftStressWaitsAtLine(gp) {
		_, pc := raftStressCaller(raftStressTesterCode)
		line := raftStressLineOf(pc, raftStressAfter)
		gp.raftStress.at = raftStressPosition{line, raftStressLines.all[line].visits + 1}
	}
}

// raftStressWoken is called when a goroutine runs again after a wait.
func raftStressWoken() {
	gp := getg()
	raftStressEndWait()
	raftStressBeLate(gp)
	if raftStressSchedule.isWatched != 0 && raftStressWaitsAtLine(gp) && raftStressMaySwitch(gp) {
		gp.raftStress.at = raftStressVisit(gp.raftStress.at.line)
		raftStressBeSlow(gp)
	}
}

func raftStressWaitsAtLine(gp *g) bool { return !gp.raftStress.isLate && !gp.raftStress.isLocking }
