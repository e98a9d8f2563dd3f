// The network: links that are cut, and messages that are lost, late, held or repeated.

package raftStressPlan

import (
	"strconv"
	"strings"
	"time"
)

const mostServers = 7

// links has a value for each sender and receiver.
type links [mostServers][mostServers]bool

type network struct {
	seed uint64
	ends map[interface{}]*end
	cut  links
	// By link, the number of requests and the size of the last one.
	sent, lastBytes [mostServers][mostServers]int
	// The bytes of all requests.
	bytes int
	// Whether the last request of a server was for a vote.
	isCampaigning [mostServers]bool
	// While it is set, the requests of all others are lost.
	favourite *server
	// It is closed, and replaced, when the held messages go on.
	released chan struct{}
	// Requests that have been handled; nil unless the plan repeats some.
	old []packet
	networkFaults
}

type networkFaults struct {
	heldRequests, heldReplies     links
	lossPerCent, twicePerCent     int
	lateRequestsMs, lateRepliesMs int
	// A call without a reply fails after up to so long, besides usualFailureMs.
	failureMs int
}

// As in labrpc without long delays.
const usualFailureMs = 100

type end struct {
	from      *instance
	to        int
	isEnabled bool
}

type packet struct {
	Request
	to int
}

// dice are random numbers (SplitMix64). Each call has its own, from its link and its number there,
// so that it keeps its fate if a step that concerns other links is left out.
type dice uint64

func (d *dice) below(bound int) int {
	*d += 0x9e3779b97f4a7c15
	x := uint64(*d)
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return int((x ^ x>>31) % uint64(bound))
}

func (n *network) diceFor(from, to, number int) *dice {
	d := dice(n.seed ^ uint64(from)<<56 ^ uint64(to)<<48 ^ uint64(number)<<16)
	return &d
}

func (c *cluster) newEnds(in *instance) (ends []interface{}) {
	for to := range c.servers {
		name := strconv.Itoa(len(c.ends))
		c.ends[name] = &end{from: in, to: to}
		in.ends = append(in.ends, name)
		ends = append(ends, c.NewEnd(name, to))
	}
	c.showLinks()
	return ends
}

// showLinks tells labrpc which ends work. Explanations say from that who is disconnected.
func (c *cluster) showLinks() {
	for _, s := range c.servers {
		if s.now == nil {
			continue
		}
		for to, name := range s.now.ends {
			works := to != s.id && !c.cut[s.id][to] && !isClosed(s.now.crashed)
			if e := c.ends[name]; e.isEnabled != works {
				e.isEnabled = works
				c.Enable(name, works)
			}
		}
	}
}

func (c *cluster) carry(request Request) interface{} {
	c.mu.Lock()
	e := c.ends[request.End]
	c.mu.Unlock()
	from, to := e.from.id, e.to
	c.proceed(e.from)
	isVote := strings.Contains(strings.ToLower(request.Method), "vote")

	c.mu.Lock()
	c.sent[from][to]++
	c.bytes += request.Bytes
	d := c.diceFor(from, to, c.sent[from][to])
	// Most heartbeats are like the request before them, and not worth repeating.
	isNew := request.Bytes != c.lastBytes[from][to] || d.below(8) == 0
	c.lastBytes[from][to] = request.Bytes
	if c.isCampaigning[from] && !isVote {
		// It has won. The next step begins before its first entries arrive.
		c.notify()
	}
	c.isCampaigning[from] = isVote
	isSilenced := c.favourite != nil && c.favourite.id != from && from != to
	failureMs := d.below(usualFailureMs + c.failureMs)
	c.mu.Unlock()

	var reply interface{}
	if !isSilenced && c.travel(from, to, d, &c.heldRequests, &c.lateRequestsMs) {
		reply = c.handle(packet{request, to}, isVote)
	}
	if reply != nil {
		c.remember(packet{request, to}, isNew, d)
	}
	if reply == nil || !c.travel(to, from, d, &c.heldReplies, &c.lateRepliesMs) {
		reply = nil
		sleep(failureMs)
	}
	c.proceed(e.from)
	return reply
}

// travel lets a message take its time, and reports whether it arrives. One that is late or held has
// passed its link, and arrives even if that is cut meanwhile.
func (c *cluster) travel(from, to int, d *dice, held *links, lateMs *int) bool {
	time.Sleep(time.Duration(300+d.below(1000)) * time.Microsecond)
	if from == to {
		return true
	}
	c.mu.Lock()
	isLost := d.below(100) < c.lossPerCent || c.cut[from][to]
	isHeld, released := held[from][to], c.released
	delayMs := d.below(2) * d.below(*lateMs+1)
	c.mu.Unlock()
	if isLost {
		return false
	}
	if isHeld {
		<-released
		delayMs = d.below(20)
	}
	sleep(delayMs)
	return true
}

// handle gives a request to the instance that is up now. It returns nil if that crashes first.
func (c *cluster) handle(p packet, isVote bool) interface{} {
	c.mu.Lock()
	in := c.servers[p.to].now
	isUp := in.isUp()
	c.mu.Unlock()
	if !isUp || !c.awaitResume(in) {
		return nil
	}
	replies := make(chan interface{}, 1)
	go func() { replies <- p.Deliver(in.raft.Server) }()
	select {
	case <-in.crashed:
		return nil
	case reply := <-replies:
		c.mu.Lock()
		defer c.mu.Unlock()
		if !in.isUp() {
			return nil
		}
		if isVote && in.restartsAfterVotes {
			c.restartSoon(in)
		}
		return reply
	}
}

// remember keeps a request for later, or delivers it once more.
func (c *cluster) remember(p packet, isNew bool, d *dice) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.old != nil && isNew {
		c.old = append(c.old, p)
	}
	if d.below(100) < c.twicePerCent {
		time.AfterFunc(time.Duration(d.below(1<<uint(d.below(10))))*time.Millisecond,
			func() { c.handle(p, false) })
	}
}

// repeat delivers some of these requests again.
func (c *cluster) repeat(old []packet, count int, d *dice) {
	for ; count > 0 && len(old) > 0; count-- {
		// Half of them are recent, and so more likely of the present term.
		among := len(old)
		if d.below(2) == 0 && among > 20 {
			among = 20
		}
		go c.handle(old[len(old)-1-d.below(among)], false)
	}
}

func (c *cluster) release() {
	close(c.released)
	c.released = make(chan struct{})
	c.heldRequests, c.heldReplies = links{}, links{}
}
