// Runs the tests of the language that come with Go, with hooks.

package main

import (
	"flag"
	"go/build"
	"path/filepath"
	"strings"
	"testing"
)

var language = flag.Bool("language", false, "run the programs in GOROOT/test, which takes minutes")

// The programs that are known to fail with hooks, and why.
var knownFailures = map[string]string{
	"noinit.go":            "it counts its package's initializers, to which the hooks add",
	"rename.go":            "it redeclares bool, int and other names of Go that the helpers use",
	"interface/convert.go": "it redeclares true and false, which the helpers use",
}

func TestLanguage(t *testing.T) {
	if !*language {
		t.Skip("needs -language")
	}
	root := filepath.Join(goTool("env", "GOROOT"), "test")
	programs := languagePrograms(root)
	if len(programs) == 0 {
		t.Fatalf("this installation of Go has no tests in %s; use an archive from go.dev/dl", root)
	}
	tools := newToolchain(t, programs)
	// Otherwise, a broken driver would skip every program.
	if err := tools.run(t, filepath.Join(root, "helloworld.go"), ""); err != nil {
		t.Fatal(err)
	}
	for _, path := range programs {
		path := path
		name := filepath.ToSlash(must(filepath.Rel(root, path)))
		t.Run(name, func(t *testing.T) {
			if why := knownFailures[name]; why != "" {
				t.Skip(why)
			}
			t.Parallel()
			for hookSet := range hookSets {
				err := tools.run(t, path, hookSet)
				if err == nil {
					continue
				}
				if plain := tools.run(t, path, ""); plain != nil {
					t.Skipf("fails without hooks, too: %v", plain)
				}
				t.Errorf("with the hooks of a %s: %v", hookSet, err)
			}
		})
	}
}

// languagePrograms returns the programs for this system that need no arguments. It leaves out those
// that start others, because most of them test the go command on sources without hooks.
func languagePrograms(root string) (programs []string) {
	system := build.Default
	system.CgoEnabled = false
	for _, pattern := range []string{"*.go", "*/*.go", "*/*/*.go"} {
		for _, path := range glob(filepath.Join(root, pattern)) {
			// Such a directory has the packages of one program.
			if filepath.Ext(filepath.Dir(path)) == ".dir" {
				continue
			}
			text := readFile(path)
			if !strings.HasPrefix(text, "// run\n") || strings.Contains(text, `"os/exec"`) {
				continue
			}
			if must(system.MatchFile(filepath.Split(path))) {
				programs = append(programs, path)
			}
		}
	}
	return programs
}
