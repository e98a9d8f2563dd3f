package main

import (
	"go/types"
	"strings"
)

// nodeInTests returns nil if no struct can be observed. A storage may outscore its node, because it
// has all parts except the role.
func nodeInTests(ranked []*stateSearch) *stateSearch {
	for i, s := range ranked {
		if s.isReadable() && (i == 0 || s.maintained[s.found[rolePart.name][0].leaf().Pos()]) {
			return nodeAround(s, ranked)
		}
	}
	return nil
}

// nodeAround returns the struct that embeds the state and does the work, if there is one. Only that
// has the ID by which a test's restarted node is recognised.
func nodeAround(state *stateSearch, ranked []*stateSearch) *stateSearch {
	for _, outer := range ranked {
		if !outer.isReadable() || outer.root.NumMethods() <= state.root.NumMethods() {
			continue
		}
		field := outer.found[rolePart.name][0][0]
		isEmbedded := field.Embedded() && types.Identical(field.Type(), state.root)
		if isEmbedded && outer.found[termPart.name][0][0] == field {
			return outer
		}
	}
	return state
}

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
