package ledger

import (
	"log"
	"os"
	"path/filepath"
	"testing"
)

var fault = os.Getenv("FAULT")

func init() {
	if fault == "load" {
		panic("no configuration")
	}
}

func isFirstAttempt() bool {
	return os.Mkdir(filepath.Join(os.TempDir(), "attempted"), 0o700) == nil
}

func TestElects(t *testing.T) {}

func TestSnapshots(t *testing.T) { t.Skip("not written yet") }

func TestReplicates(t *testing.T) {
	log.Print("retrying after an error")
	switch {
	case fault == "slow":
		t.Fatal("no leader yet")
	case fault == "lost" || (fault == "flaky" && isFirstAttempt()):
		t.Fatal("entry lost")
	case fault == "crash":
		log.Fatal("the log is corrupt")
	case fault == "other-crash":
		log.Fatal("the disk is full")
	}
}
