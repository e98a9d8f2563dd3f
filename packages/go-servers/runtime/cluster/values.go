//go:build go1.23

// The values that the clients write. Each has a name, such as v12, which a long value continues
// with an x and random letters. The host and the log get only the name and the size.

package raftStressCluster

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

const (
	// nameOnly is the size that stands for a value without padding.
	nameOnly = 0
	// A long value has at least minLongValue bytes, so at least minPadding follow its name and x.
	minLongValue, minPadding = 32, 20
)

func isPaddingLetter(letter byte) bool { return 'a' <= letter && letter <= 'p' }

// valueOf pads the name of a write. The letters differ by write and position, so that a value
// cannot be put together from the wrong parts, and does not shrink much when it is compressed.
func valueOf(id, size int) string {
	value := fmt.Appendf(make([]byte, 0, size), "v%d", id)
	if size == nameOnly {
		return string(value)
	}
	value = append(value, 'x')
	random := rand.NewPCG(uint64(id), 0)
	for len(value) < size {
		for bits, left := random.Uint64(), 16; left > 0 && len(value) < size; left-- {
			value, bits = append(value, 'a'+byte(bits&15)), bits>>4
		}
	}
	return string(value)
}

// longValue identifies a value with padding.
type longValue struct{ id, size int }

// nameOf returns the name of a value that was read. For a wrong value it returns a description,
// which is the name of no write.
func (c *cluster) nameOf(value string) string {
	const maxBytes = 200
	name, _, _ := strings.Cut(value, "x")
	long := with(c, func() longValue { return c.load.longValues[name] })
	if long.size == nameOnly {
		if len(value) > maxBytes {
			return fmt.Sprintf("%.20s... (%d bytes)", value, len(value))
		}
		return value
	}
	switch written := valueOf(long.id, long.size); {
	case value == written:
		return name
	case strings.HasPrefix(written, value):
		return fmt.Sprintf("%s... (only %d of its %d bytes)", name, len(value), long.size)
	default:
		return fmt.Sprintf("%s... (%d bytes, other than its %d)", name, len(value), long.size)
	}
}

// withoutPadding shortens the values in an error or in a line of a server's output.
func withoutPadding(text string) string {
	var short strings.Builder
	copied := 0
	for at := 1; at < len(text)-minPadding; at++ {
		if text[at] != 'x' || text[at-1] < '0' || text[at-1] > '9' {
			continue
		}
		end := at + 1
		for end < len(text) && isPaddingLetter(text[end]) {
			end++
		}
		if end-at > minPadding {
			short.WriteString(text[copied:at] + "...")
			copied, at = end, end
		}
	}
	if copied == 0 {
		return text
	}
	return short.String() + text[copied:]
}

// mixedSize returns the size of a value that need not be accepted. Half of them are short, and each
// doubling of the size is equally likely among the others.
func (c *cluster) mixedSize() int {
	largest := with(c, func() int { return c.load.largestSize })
	if largest == nameOnly || rand.N(2) == 0 {
		return nameOnly
	}
	return int(minLongValue * math.Pow(float64(largest)/minLongValue, rand.Float64()))
}

// mixValues is the step "values".
func (c *cluster) mixValues(st step) {
	wanted := st.number(0)
	if c.LargeValueSize != nil {
		wanted = min(wanted, c.largeValueSize)
	}
	size := c.acceptedSize(wanted)
	c.locked(func() { c.load.largestSize = size })
}

// acceptedSize halves a size until a write of it succeeds. A server may have any limit, so this
// fails no check. The accepted value must be kept like any other.
func (c *cluster) acceptedSize(size int) int {
	if c.writeNew(c.lastTaker, size) == nil {
		return size
	}
	for ; size >= minLongValue; size /= 2 {
		// Only a server that has just accepted a short value shows that the size is the reason.
		taker := c.findTaker(func(s *server) bool { return c.writeNew(s, nameOnly) == nil })
		if taker == nil {
			break
		}
		err := c.writeNew(taker, size)
		if err == nil {
			return size
		}
		c.tell("tooLong", size, withoutPadding(err.Error()))
	}
	return nameOnly
}
