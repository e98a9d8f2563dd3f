// Gets the user's variables from the host; see src/native/program.ts.

package syscall

import "unsafe"

// The socket of the host, and the first byte of the questions about variables.
const raftStressHostFile, raftStressAboutVariables = 43, "\x02"

// raftStressLoadVariables fills text, and returns how many bytes it has used.
func raftStressLoadVariables(text []byte) int {
	length := int(raftStressAsk(raftStressAboutVariables)[0])
	for done := 0; done < length; {
		to, rest := unsafe.Pointer(&text[done]), uintptr(length-done)
		count, _, err := RawSyscall(SYS_READ, raftStressHostFile, uintptr(to), rest)
		if err == 0 && count > 0 {
			done += int(count)
		} else if err != EINTR {
			return 0
		}
	}
	return length
}

func raftStressHasRead(name string) { raftStressAsk(raftStressAboutVariables + name) }
