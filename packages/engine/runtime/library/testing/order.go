// Runs several tests in the order in which -test.run names them; see runArguments in
// src/arguments.ts.

package testing

import (
	"sort"
	"strings"
)

func raftStressSortTests(tests []InternalTest) {
	if raftStressIsChild || !strings.Contains(*match, "|") {
		return
	}
	positions := map[string]int{}
	for _, each := range tests {
		positions[each.Name] = strings.Index("|"+*match, "|^"+each.Name+"$")
	}
	sort.SliceStable(tests, func(i, j int) bool {
		return positions[tests[i].Name] < positions[tests[j].Name]
	})
}
