package printer

import "testing"

func TestPages(t *testing.T) {
	var p printer
	<-p.print()
	if p.pages.Load() != 1 {
		t.Fatal("the page is not counted")
	}
}
