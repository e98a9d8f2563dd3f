package raft

type Persister struct{}

func MakePersister() *Persister { return nil }

func (p *Persister) Copy() *Persister { return p }

func (p *Persister) Save(state, snapshot []byte) {}

func (p *Persister) ReadSnapshot() []byte { return nil }

func receive(applied chan ApplyMsg) (m ApplyMsg, ok bool) {
	m, ok = <-applied
	for m = range applied {
	}
	select {
	case m = <-applied:
	}
	return <-applied, ok
}

func check(checker interface{ CheckOperations(model, history any) }, history func() any) {
	checker.CheckOperations(nil, history())
}
