// Gets the user's variables from the host; see src/wasm/host/globals.ts.

package syscall

import "syscall/js"

func raftStressLoadVariables(text []byte) int {
	return js.CopyBytesToGo(text, js.Global().Call("loadVariables"))
}

func raftStressHasRead(name string) { js.Global().Call("hasRead", name) }
