// Lets the host find a request that is repeated without end; see src/checks/storms.ts.

package PACKAGE

import (
	"reflect"
	"runtime"
	"strconv"
)

// A prime, so that calls which take turns are all sampled. A run with few calls has no storm.
const raftStressCallsPerSample, raftStressFewCalls = 101, 5000

// raftStressSample reports digests of some calls that have got a reply, whatever their method is.
func raftStressSample(id int32, method raftStressMethod, args, reply interface{}) {
	if id < 0 {
		id = -id
	}
	if id < raftStressFewCalls || id%raftStressCallsPerSample != 0 {
		return
	}
	digest := func(message interface{}) string {
		sum := raftStressOutline(uint64(method.end), reflect.ValueOf(message), 0)
		return `,"` + strconv.FormatUint(sum, 16) + `"`
	}
	name := strconv.Quote(method.name)
	runtime.RaftStressReport(`["sample",` + name + digest(args) + digest(reply) + "]")
	if runtime.RaftStressIsViolated() {
		// Whoever should end the storm may be stuck.
		runtime.RaftStressSendStacks()
	}
	raftStressCheck()
}

// raftStressOutline adds a message to a hash. Of a list or a map it reads only the length, and
// bytes, which may be an encoded request.
func raftStressOutline(sum uint64, v reflect.Value, depth int) uint64 {
	const prime = 1099511628211
	switch kind := v.Kind(); {
	case depth > 8:
	case kind == reflect.Ptr || kind == reflect.Interface:
		return raftStressOutline(sum, v.Elem(), depth+1)
	case kind == reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			sum = raftStressOutline(sum, v.Field(i), depth+1)
		}
	case kind == reflect.String:
		for text, i := v.String(), 0; i < len(text); i++ {
			sum = (sum ^ uint64(text[i])) * prime
		}
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		for _, b := range v.Bytes() {
			sum = (sum ^ uint64(b)) * prime
		}
	case kind == reflect.Slice || kind == reflect.Map:
		sum ^= uint64(v.Len())
	case kind == reflect.Bool || raftStressIsNumber(kind):
		sum ^= uint64(raftStressInt32(v))
	}
	return (sum ^ sum>>32 + 1) * prime
}
