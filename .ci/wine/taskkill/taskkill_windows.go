// Taskkill stands in for the Windows command of that name, because that of Wine 8 has no /T.
// It accepts only: taskkill /F /T /PID N [/PID N ...]
package main

import (
	"log"
	"os"
	"strconv"
	"syscall"
	"unsafe"
)

func main() {
	args := os.Args[1:]
	if len(args) < 4 || len(args)%2 != 0 || args[0] != "/F" || args[1] != "/T" {
		log.Fatalf("expected /F /T /PID N, got %q", args)
	}
	children := childrenByParent()
	for args = args[2:]; len(args) > 0; args = args[2:] {
		pid, err := strconv.Atoi(args[1])
		if args[0] != "/PID" || err != nil {
			log.Fatalf("expected /PID N, got %q", args[:2])
		}
		killTree(pid, children)
	}
}

func childrenByParent() map[int][]int {
	snapshot, err := syscall.CreateToolhelp32Snapshot(syscall.TH32CS_SNAPPROCESS, 0)
	if err != nil {
		log.Fatal(err)
	}
	children := map[int][]int{}
	entry := syscall.ProcessEntry32{Size: uint32(unsafe.Sizeof(syscall.ProcessEntry32{}))}
	for err = syscall.Process32First(snapshot, &entry); err == nil; {
		parent := int(entry.ParentProcessID)
		children[parent] = append(children[parent], int(entry.ProcessID))
		err = syscall.Process32Next(snapshot, &entry)
	}
	return children
}

func killTree(pid int, children map[int][]int) {
	if process, err := os.FindProcess(pid); err == nil {
		// It may have ended by itself since the snapshot.
		_ = process.Kill()
	}
	below := children[pid]
	delete(children, pid)
	for _, child := range below {
		killTree(child, children)
	}
}
