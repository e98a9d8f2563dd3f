// See logging.go in package runtime. The patched files of fmt and time import only this package.

package sync

import "runtime"

func RaftStressBeginLogging() { runtime.RaftStressBeginLogging() }
func RaftStressEndLogging()   { runtime.RaftStressEndLogging() }
