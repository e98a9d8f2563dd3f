//go:build go1.24

package maps

// RaftStressIsWritten reports whether a write is in progress. To iterate then is a fatal error.
func (m *Map) RaftStressIsWritten() bool { return m != nil && m.writing != 0 }
