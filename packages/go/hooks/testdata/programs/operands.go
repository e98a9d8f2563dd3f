// Each of these statements changes what its own target refers to.
package main

import "sync/atomic"

type node struct {
	key   int
	next  *node
	list  []int
	slots [2]int32
	all   map[int]*node
}

type outer struct{ *node }

func pointers() {
	p := new(int)
	p, *p = func() (*int, int) { return nil, 1 }()

	n := &node{}
	address := &n
	n.key, *address = 1, nil

	o := outer{&node{}}
	o.key, o.node = 1, nil
}

func rings() {
	n := &node{}
	n.next = n
	n.next.next.next = nil
	n.next = n
	*n.next = node{}
	nodes := []node{{}}
	n = &nodes[0]
	nodes[n.key] = node{key: 9}
}

func maps() {
	n := &node{all: map[int]*node{1: {key: 1}}}
	alias := n.all
	delete(n.all, alias[1].key)

	key := struct{ id int }{}
	byKey := map[struct{ id int }]*node{key: n}
	byKey[key].key, key.id = 1, 2
}

func indices() {
	n := &node{list: []int{0}}
	alias := n.list
	n.list[alias[0]] = 9
	slots := n.slots[:]
	atomic.StoreInt32(&n.slots[slots[0]], 9)
	atomic.StoreInt32(&n.slots[1], n.slots[slots[1]])
}

func generic[List ~[]int](list List, alias []int) {
	func() { list[alias[0]] = 9 }()
}

func main() {
	pointers()
	rings()
	maps()
	indices()
	list := []int{0}
	generic(list, list)
}
