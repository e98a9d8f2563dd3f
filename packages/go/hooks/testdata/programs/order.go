// A hook must not evaluate an expression earlier than the program does.
package main

type point struct{ x, y int }

func (point) Encode(any) error { return nil }

func guards() {
	var p *point
	if p != nil && (point{}).Encode(p.x) != nil {
		return
	}
	open := func() chan int {
		p = &point{}
		return make(chan int, 1)
	}
	open() <- p.x
}

func lastClause() {
	counts := []int{0}
	i := -1
	for ; i < 0; counts[i]++ {
		i++
	}
}

// The language leaves this order open, but Go's compiler reads variables after it has made calls.
func callsComeFirst() {
	var p point
	move := func() point {
		p.x++
		return p
	}
	if hasMoved, _ := p.x > 0, move(); !hasMoved {
		panic("compared before a later call")
	}
	if p.x != move().x {
		panic("read a number before the call")
	}
	if p != move() {
		panic("read a struct before the call")
	}
	text := ""
	extend := func() string {
		text += "a"
		return text
	}
	if text != extend() {
		panic("read a string before the call")
	}
	isOn := false
	turnOn := func() bool {
		isOn = true
		return isOn
	}
	if isOn != turnOn() {
		panic("read a bool before the call")
	}
}

func main() {
	guards()
	lastClause()
	callsComeFirst()
}
