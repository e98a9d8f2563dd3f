package raft

type Entry struct{ Index, Term uint64 }

type Bolt struct{}

func (*Bolt) StoreLogs([]*Entry) error                { return nil }
func (b Bolt) AppendAfter(index uint64, entry Entry)  {}
func (b *Bolt) DeleteRange(from, to uint64) error     { return nil }
func (b *Bolt) LastIndex() (uint64, error)            { return 0, nil }
func (b *Bolt) Last() *Entry                          { return nil }
func (b *Bolt) LastTerm() uint64                      { return 0 }
func (b *Bolt) GetLog(index uint64, out *Entry) error { return nil }
func (b *Bolt) SetTerm(term uint64) error             { return nil }

// Lease has the better names.
type Lease struct {
	term, vote int
	state      string
}

func (l *Lease) renew(id int) { l.term, l.vote, l.state = id, id, "" }

type Node struct {
	epoch, lastLogTerm, backed, myCommitIndex int
	leads                                     bool
	store                                     *Bolt
}

func NewNode() *Node { return &Node{backed: -1} }

func (n *Node) step(id int) {
	n.epoch++
	n.lastLogTerm++
	n.backed = id
	n.myCommitIndex++
	n.leads = true
}

// App only leads to a node.
type App struct{ node *Node }

func (a *App) run() {}
