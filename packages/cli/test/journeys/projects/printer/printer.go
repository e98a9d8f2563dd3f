// Package printer counts the pages that it has printed.
package printer

import "sync/atomic"

type printer struct{ pages atomic.Int64 }

// print closes the channel when the page is counted.
func (p *printer) print() <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.pages.Add(1)
	}()
	return done
}
