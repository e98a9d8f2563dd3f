// The functions of host_linux.go for WebAssembly. Each kind of message has a file descriptor of its
// own, so no output of the program is taken for one. src/engine/wasm/host/program.ts reads them.

package runtime

import "unsafe"

const (
	raftStressTextFile = 1<<20 + iota
	raftStressNumbersFile
	raftStressEncodedFile
	raftStressStateFile
	raftStressNoteFile
	raftStressSwitchFile
)

// The host knows the address and the layout of this variable.
var raftStressState struct {
	// The host sets this when a report shows that an invariant is violated.
	isViolated bool
	// Whether reading the clock takes no time.
	isFree bool
	// A hash of the order in which goroutines have run.
	hash uint64
}

func init() { wasmWrite(raftStressStateFile, unsafe.Pointer(&raftStressState), 1) }

func RaftStressIsViolated() bool { return raftStressState.isViolated }

func RaftStressReport(text string) {
	wasmWrite(raftStressTextFile, unsafe.Pointer(unsafe.StringData(text)), int32(len(text)))
}

func RaftStressReportNumbers(numbers []int32) {
	wasmWrite(raftStressNumbersFile, unsafe.Pointer(&numbers[0]), int32(4*len(numbers)))
}

func RaftStressEncoded(bytes int) {
	count := int32(bytes)
	wasmWrite(raftStressEncodedFile, unsafe.Pointer(&count), 4)
}
