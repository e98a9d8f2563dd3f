//go:build go1.23

// Keeps a run independent of which other code is in the binary. Each map draws a random number, and
// the linker drops the global maps that nothing uses. So code hooks, or an import for a print
// statement, would otherwise shift all later random numbers.

package runtime

var raftStressProcessSeed struct {
	isDrawn bool
	words   [2]uint64
}

// raftStressBeginPackage is called with the address of a package's first init function.
func raftStressBeginPackage(pc uintptr) {
	hash := uint64(1)
	for _, letter := range funcpkgpath(findfunc(pc)) {
		hash = raftStressMix(hash ^ uint64(letter))
		// Outside a module, the rest of the path depends on where the checkout is.
		if letter == '/' {
			hash = 1
		}
	}
	raftStressBeginStream(hash)
}

// raftStressBeginStream starts the random numbers of a package, or with 0 those of main.
func raftStressBeginStream(stream uint64) {
	seed := &raftStressProcessSeed
	if !seed.isDrawn {
		seed.isDrawn = true
		seed.words = [2]uint64{rand(), rand()}
	}
	raftStressRandom.chacha8.Init64([4]uint64{seed.words[0], seed.words[1], stream})
	*raftStressBytesLeft() = raftStressWorkBytes
}

// raftStressBeginTestStream starts the random numbers of a test. They depend on its name, or two
// tests would draw the same "unique" names.
func raftStressBeginTestStream(name string, part uint64) {
	hash := raftStressMix(part + raftStressGolden)
	for _, letter := range name {
		hash = raftStressMix(hash ^ uint64(letter))
	}
	raftStressBeginStream(hash)
	raftStressAssign(&raftStressRandom.cheaprand, raftStressMix(raftStressProcessSeed.words[0]^hash))
}

// raftStressAssign sets a field whose type depends on the version of Go.
func raftStressAssign[T uint32 | uint64](to *T, value uint64) { *to = T(value) }
