//go:build go1.21

// Writes reports. Package encoding/json would take locks, and share its caches with the server.

package raft

import (
	"strconv"
	"unsafe"
)

// A report is the unfinished text ["raft",{"kind":KIND,"server":SERVER,...}].
type report []byte

var reportBuffer report

func newReport(kind string, server int32) report {
	r := append(append(reportBuffer[:0], `["raft",{"kind":"`...), kind...)
	return append(r, '"').number("server", int64(server))
}

func (r report) json(name, value string) report {
	r = append(append(r, `,"`...), name...)
	return append(append(r, `":`...), value...)
}

func (r report) text(name, value string) report { return appendQuoted(r.json(name, ""), value) }

func (r report) number(name string, value int64) report {
	return strconv.AppendInt(r.json(name, ""), value, 10)
}

func (r report) entries(entries []entry) report {
	r = r.json("entries", "[")
	for i, each := range entries {
		if i > 0 {
			r = append(r, ',')
		}
		r = strconv.AppendInt(append(r, `{"term":`...), each.term, 10)
		r = append(r.number("index", each.index).number("hash", int64(each.hash)), '}')
	}
	return append(r, ']')
}

func (r report) send() {
	reportBuffer = append(r, "}]"...)
	raftStressSendText(unsafe.String(&reportBuffer[0], len(reportBuffer)))
}

func quote(text string) string { return string(appendQuoted(make([]byte, 0, 64), text)) }

func appendQuoted(to []byte, text string) []byte {
	const digits = "0123456789abcdef"
	quoted := append(to, '"')
	for _, c := range []byte(text) {
		switch {
		case c == '"' || c == '\\':
			quoted = append(quoted, '\\', c)
		case c < ' ':
			quoted = append(quoted, '\\', 'u', '0', '0', digits[c>>4], digits[c&15])
		default:
			quoted = append(quoted, c)
		}
	}
	return append(quoted, '"')
}
