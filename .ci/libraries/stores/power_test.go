// Package stores takes the power from libraries that promise to survive that. It tests the
// simulated disk as much as them, and compiles only for the native engine.
package stores

import (
	"bufio"
	"bytes"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// A store is opened in the working directory. It returns its entries, numbered from 1 on, and a
// function that adds the next one durably.
type store func() (entries [][]byte, add func(number int, entry []byte))

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func entry(number int) []byte { return bytes.Repeat([]byte{byte(number)}, 1+number*997%9000) }

// serve checks what has survived, and then prints the number of each entry that it has added.
func serve(open store) {
	entries, add := open()
	for i, each := range entries {
		if !bytes.Equal(each, entry(i+1)) {
			panic(fmt.Sprint("entry ", i+1, " is wrong"))
		}
	}
	fmt.Println(len(entries))
	for number := len(entries) + 1; ; number++ {
		add(number, entry(number))
		fmt.Println(number)
		time.Sleep(time.Millisecond)
	}
}

// survive takes the power ten times. Until the store has an entry, its disk is the kindest: bbolt
// does not survive a torn first write.
func survive(t *testing.T, open store, worst syscall.RaftStressDisk) {
	if os.Getenv("SERVES") != "" {
		serve(open)
	}
	folder, acknowledged := t.TempDir(), 0
	for round := range 10 {
		command := exec.Command(must(os.Executable()), "-test.run=^"+t.Name()+"$")
		command.Env = append(os.Environ(), "SERVES=1", syscall.RaftStressOn(1))
		command.Dir, command.Stderr = folder, os.Stderr
		lines := bufio.NewScanner(must(command.StdoutPipe()))
		calls := syscall.RaftStressWrites | syscall.RaftStressSyncs
		syscall.RaftStressCrashAt(1, calls, 1+rand.Intn(10<<rand.Intn(5)), true)
		check(command.Start())
		for lines.Scan() {
			var number int
			if _, err := fmt.Sscan(lines.Text(), &number); err != nil {
				continue
			} else if number < acknowledged {
				t.Fatalf("%d of %d acknowledged entries are left", number, acknowledged)
			}
			acknowledged = number
		}
		if err := command.Wait(); syscall.RaftStressIsArmed(1) {
			t.Fatalf("the store has ended by itself: %v", err)
		}
		disk := worst
		if acknowledged == 0 {
			disk = 0
		}
		t.Log(round, acknowledged, syscall.RaftStressBoot(1, disk))
	}
}
