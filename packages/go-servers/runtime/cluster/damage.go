//go:build go1.23

// Damaged disks. Raft assumes stable storage: a voter that forgets an entry or a vote can help to
// elect a leader that lacks committed entries. So the driver enforces two rules, whatever the plan:
//
//   - Only a minority of the voters is ever damaged.
//   - A server is damaged only after a write has been acknowledged while it was down. A majority
//     without it then has all committed entries, and no election depends on its earlier votes.
//
// The damaged server may rejoin and vote, refuse to start, exit or stay behind. But it must not
// serve wrong data, or pass it on.

package raftStressCluster

import (
	"bytes"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// A damage changes a server's directory, and describes that. It returns "" if there is no data.
type damage func(dir string) (string, error)

func damaging(verb string, apply damage) fault {
	return fault{steps: handlers{verb: onServers(func(c *cluster, s *server, _ step) {
		if why := c.damage(s, apply); why != "" {
			c.say("S%d is not damaged, because %s", s.id, why)
		} else {
			c.count(verb)
		}
	})}}
}

// damage leaves the server down. It returns why it has not damaged it, or "".
func (c *cluster) damage(s *server, apply damage) string {
	voters := len(c.voters())
	if !with(c, func() bool { return len(c.changes) == 0 }) {
		return "a membership change is in progress"
	}
	// A server without data may fall back to the first configuration.
	isNew := with(c, func() bool { return !slices.Contains(c.damaged, s) })
	if isNew && with(c, func() int { return len(c.damaged) }) >= (min(voters, c.size)-1)/2 {
		return "only a minority may be"
	}
	c.stop(s, sigkill)
	// A restart that is pending after an exit must wait.
	s.starting.Lock()
	defer s.starting.Unlock()
	if with(c, func() bool { return s.process != nil }) || !c.tryWrite() {
		return "no write has succeeded without it"
	}
	c.powerOn(s)
	syscall.RaftStressForgetChanges(machineOf(s.id))
	text, err := apply(c.dirOf(s))
	if err != nil {
		c.fail("internal", -1, fmt.Sprintf("cannot damage the files of S%d: %v", s.id, err))
	}
	if text == "" {
		return "it has no data in its directory"
	}
	if isNew {
		c.locked(func() { c.damaged = append(c.damaged, s) })
	}
	c.say("S%d is damaged: %s", s.id, text)
	c.tell("damaged", s.id, text)
	c.mark(s.id, "disk damaged", true)
	return ""
}

// tryWrite reports whether an undamaged server acknowledges a write within a few elections. A
// damaged one might be a cluster of its own.
func (c *cluster) tryWrite() bool {
	return c.within(time.Second+6*c.election, func() bool {
		return slices.ContainsFunc(c.members(), func(s *server) bool {
			if !c.canAnswer(s) || with(c, func() bool { return slices.Contains(c.damaged, s) }) {
				return false
			}
			c.nextKey()
			_, err := c.write(s, 2*c.election)
			return err == nil
		})
	})
}

// examineDamaged gives each damaged server every chance to show wrong data, but demands nothing of
// it. It then replaces them, or leaves them down, so that the others must have all data.
func (c *cluster) examineDamaged() {
	damaged := with(c, func() []*server { return slices.Clone(c.damaged) })
	for _, s := range damaged {
		c.report.report("check", fmt.Sprintf("read all keys through S%d, which was damaged", s.id))
		c.awaitCatchUp(s)
		c.tryToElect(s)
		if !c.canAnswer(s) || !c.readThrough(s) {
			c.say("S%d has not recovered, so its data cannot be checked", s.id)
			c.tell("unrecovered")
		}
	}
	c.report.report("check", "")
	for _, s := range damaged {
		c.retire(s)
	}
	for _, s := range damaged {
		if c.AddMember == nil || c.RemoveMember == nil || s.id >= c.size {
			c.intervene("left S%d down, because it was damaged", s.id)
			c.abandoned++
			continue
		}
		c.intervene("replaced S%d, because it was damaged", s.id)
		ch := &change{verb: "remove", server: s.id}
		c.locked(func() { c.changes = append(c.changes, ch) })
		go c.finishChange(ch, s, 0)
		c.demandChange()
	}
	// An addition raises the quorum at once, so it waits until the dead voters are gone.
	for range len(damaged) {
		if c.abandoned == 0 {
			c.beginChange("add", nil)
			c.demandChange()
		}
	}
}

// tryToElect makes a damaged server the leader if it can, because that spreads its data.
func (c *cluster) tryToElect(s *server) {
	for try := 0; try < 3 && c.canAnswer(s); try++ {
		leader := c.awaitLeader(c.members())
		switch {
		case leader == nil:
		case leader == s:
			c.tell("promoted", s.id)
			return
		case c.Transfer != nil:
			c.intervene("asked for a transfer to S%d", s.id)
			c.transfer(leader, s)
		default:
			c.intervene("killed and restarted the leader S%d", leader.id)
			c.stop(leader, sigkill)
			c.awaitLeader(c.members())
			c.start(leader)
		}
	}
}

// readThrough reports whether the server has answered a read that must be up to date.
func (c *cluster) readThrough(s *server) (hasAnswered bool) {
	keys := with(c, func() []string { return slices.Clone(c.load.written) })
	if c.hasStaleReads {
		// Once it shows a new write, it must show all earlier ones.
		c.nextKey()
		key, err := c.write(s, c.patience())
		hasAnswered = err == nil && c.within(c.patience(), func() bool {
			got, _ := c.read(s, key, c.patience())
			return got != ""
		})
		if hasAnswered {
			time.Sleep(2 * c.election)
			c.tell("fresh")
			defer c.tell("stale")
		}
	}
	errors := 0
	c.readAll(s, keys, func(string) { errors++ })
	return errors < len(keys) && (hasAnswered || !c.hasStaleReads)
}

func wipeDisk(dir string) (string, error) {
	entries, err := os.ReadDir(dir)
	if len(entries) == 0 {
		return "", err
	}
	for _, entry := range entries {
		if err := os.RemoveAll(filepath.Join(dir, entry.Name())); err != nil {
			return "", err
		}
	}
	return "all its files were deleted", nil
}

func truncateFile(dir string) (string, error) {
	name, offset, err := chooseByte(dir)
	if name == "" {
		return "", err
	}
	text := fmt.Sprintf("%s was truncated to %d bytes", name, offset)
	return text, os.Truncate(filepath.Join(dir, name), offset)
}

func flipBit(dir string) (string, error) {
	name, offset, err := chooseByte(dir)
	if name == "" {
		return "", err
	}
	file, err := os.OpenFile(filepath.Join(dir, name), os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer file.Close()
	var one [1]byte
	if _, err = file.ReadAt(one[:], offset); err != nil {
		return "", err
	}
	bit := rand.N(8)
	one[0] ^= 1 << bit
	_, err = file.WriteAt(one[:], offset)
	return fmt.Sprintf("bit %d of byte %d of %s was flipped", bit, offset, name), err
}

// chooseByte returns a random byte that is not zero, because preallocated files are mostly zeros.
// Half of the time all files are equally likely, so that small ones with metadata are hit too.
func chooseByte(dir string) (name string, offset int64, err error) {
	isByFile, totalWeight := rand.N(2) == 0, 0
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		chosen, weight := chooseByteIn(path)
		if isByFile {
			weight = min(weight, 1)
		}
		if totalWeight += weight; weight > 0 && rand.N(totalWeight) < weight {
			name, offset = path[len(dir)+1:], chosen
		}
		return nil
	})
	return name, offset, err
}

var chunk [1 << 18]byte

// chooseByteIn returns a byte of a file that is not zero, and the number of such bytes. It stops at
// the first long run of zeros, and skips a file that the server could not change either.
func chooseByteIn(path string) (offset int64, count int) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return 0, 0
	}
	defer file.Close()
	for start := int64(0); ; start += int64(len(chunk)) {
		size, _ := file.ReadAt(chunk[:], start)
		inChunk := size - bytes.Count(chunk[:size], []byte{0})
		if inChunk == 0 {
			return offset, count
		}
		if count += inChunk; rand.N(count) < inChunk {
			offset = start + int64(nthNonZero(chunk[:size], rand.N(inChunk)))
		}
	}
}

func nthNonZero(data []byte, n int) int {
	return slices.IndexFunc(data, func(b byte) bool {
		if b != 0 {
			n--
		}
		return n < 0
	})
}
