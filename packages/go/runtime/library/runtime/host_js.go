// The functions of host_linux.go for WebAssembly. Each kind of message has a file descriptor of its
// own, so no output of the program is taken for one. src/engine/wasm/host/program.ts reads them.

package runtime

import "unsafe"

const (
	raftStressTextFile = 1<<20 + iota
	raftStressNumbersFile
	raftStressEncodedFile
	raftStressViolatedFile
	raftStressNoteFile
	raftStressSwitchFile
)

// The host sets this when a report shows that an invariant is violated.
var raftStressViolated bool

func init() { wasmWrite(raftStressViolatedFile, unsafe.Pointer(&raftStressViolated), 1) }

func RaftStressIsViolated() bool { return raftStressViolated }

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
