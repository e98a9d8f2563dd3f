package main

import "strings"

// placeInTests reveals a test that sets the state by hand, after which no invariant need hold.
func (h *stateHooks) placeInTests(packages []*Package, observer string) {
	for _, p := range packages {
		p.helper = "state"
		for _, f := range p.files {
			if strings.HasSuffix(f.Path, "_test.go") {
				h.placeIn(f, observer)
			}
		}
	}
}
