// A choice is a random decision of Go itself: where a range over a map begins, or which of several
// ready cases a select takes. An experiment lists the lines that make choices, and fixes those of
// some lines; see src/run/choices.ts. Go still draws its random number for a fixed choice, so all
// other lines get the numbers that they would have got.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package runtime

import _ "unsafe"

// The values of isWatched above 1.
const (
	raftStressWatchesChoices = 2
	// The order of a large map also depends on the hashes of its keys. From this value on, it is
	// isWatched that chooses them, and not the seed.
	raftStressFixesHashes = 3
)

const (
	// A small map has eight slots, which are filled in order. A range begins at any of them.
	raftStressSmallMapOptions = 8
	raftStressLargeMapOptions = 64
	// A loop may repeat a choice until it gets another result, so later choices are random again.
	// They are not listed either.
	raftStressMaxChoices = 100_000
)

// If this is not 0, bootstrapRand counts on from it instead of using the seed.
var raftStressHashKey uint64

// raftStressOrderMap is called when a range over a map begins. If its line is fixed, it returns the
// offset that replaces Go's random one.
//
//go:linkname raftStressOrderMap
func raftStressOrderMap(entries int, isLarge bool) (offset uint64, isFixed bool) {
	if raftStressSchedule.isWatched < raftStressWatchesChoices || entries < 2 {
		return 0, false
	}
	line := raftStressChoosingLine(raftStressAtMap)
	option, isFixed := raftStressFixedOption(line)
	if isLarge {
		raftStressTellChoice(line, raftStressLargeMapOptions, 1)
		// An odd factor reaches each slot, and puts consecutive options far apart.
		return option * raftStressGolden, isFixed
	}
	raftStressTellChoice(line, raftStressSmallMapOptions, 0)
	return option, isFixed
}

// raftStressOrderCases is called with the random order in which a select will try its cases. If its
// line is fixed, it tries them by their numbers instead, beginning with the line's option.
func raftStressOrderCases(cases []scase, order []uint16, sends int) {
	if raftStressSchedule.isWatched < raftStressWatchesChoices {
		return
	}
	ready := 0
	for _, number := range order {
		if raftStressIsReady(cases[number].c, int(number) < sends) {
			ready++
		}
	}
	if ready < 2 {
		return
	}
	line := raftStressChoosingLine(raftStressAtSelect)
	if option, isFixed := raftStressFixedOption(line); isFixed {
		length := 0
		for i := range cases {
			if number := (int(option) + i) % len(cases); cases[number].c != nil {
				order[length] = uint16(number)
				length++
			}
		}
	}
	for _, number := range order {
		if raftStressIsReady(cases[number].c, int(number) < sends) {
			raftStressTellChoice(line, len(cases), int(number))
			return
		}
	}
}

// raftStressIsReady needs no lock, because only one goroutine runs at a time.
func raftStressIsReady(c *hchan, isSend bool) bool {
	if isSend {
		return c.closed != 0 || c.recvq.first != nil || c.qcount < c.dataqsiz
	}
	return c.closed != 0 || c.sendq.first != nil || c.qcount > 0
}

// raftStressChoosingLine returns the innermost line outside the standard library, so that a choice
// in maps.Keys belongs to its caller. It returns 0 for the choices of logging and of the runtime.
//
//go:noinline
func raftStressChoosingLine(phase raftStressPhase) uint16 {
	if gp := getg(); gp != gp.m.curg || raftStressFreeWork.isActive {
		return 0
	}
	var pcs [2 * raftStressDepth]uintptr
	for _, pc := range pcs[:callers(1, pcs[:])] {
		file, number := funcline1(findfunc(pc-1), pc-1, false)
		if !raftStressIsInLibrary(file, "") {
			return raftStressAddLine(file, int(number), phase)
		}
	}
	return 0
}

// raftStressFixedOption counts a choice of a line. RAFT_STRESS_LINES gives its option as `visit`.
func raftStressFixedOption(index uint16) (option uint64, isFixed bool) {
	line := &raftStressLines.all[index]
	if index == 0 || line.visits == raftStressMaxChoices {
		return 0, false
	}
	line.visits++
	return line.visit, line.isGiven
}

// raftStressTellChoice sends a choice. `result` is a select's case, or 1 for a large map.
func raftStressTellChoice(index uint16, options, result int) {
	isCounted := index != 0 && raftStressLines.all[index].visits < raftStressMaxChoices
	if isCounted && raftStressSchedule.isListed != 0 {
		at := raftStressPosition{index, uint32(options)}
		raftStressTell(raftStressChosen, getg(), at, int64(result))
	}
}
