// File operations on WebAssembly.

package syscall

import "syscall/js"

// raftStressFileCall returns at once, as on the native engine. Go's own version waits for a
// callback, so all other goroutines would run during every file operation.
func raftStressFileCall(name string, args []any) (js.Value, error) {
	result := jsFS.Call(name, args...)
	if failure := result.Index(0); !failure.IsNull() {
		return js.Undefined(), mapJSError(failure)
	}
	return result.Index(1), nil
}
