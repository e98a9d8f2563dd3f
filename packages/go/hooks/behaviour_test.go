// Runs programs with hooks, which must not change what they do. Each program is one file that
// checks itself: it exits with 0, and prints nothing or what is in the .out file beside it.

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestPrograms(t *testing.T) {
	programs := glob("testdata/programs/*.go")
	tools := newToolchain(t, programs)
	for _, path := range programs {
		t.Run(filepath.Base(path), func(t *testing.T) {
			if err := tools.run(t, path, ""); err != nil {
				t.Fatalf("without hooks: %v", err)
			}
			for hookSet := range hookSets {
				if err := tools.run(t, path, hookSet); err != nil {
					t.Errorf("with the hooks of a %s: %v", hookSet, err)
				}
			}
		})
	}
}

// No binary has the hooks of both a lab and a server.
var hookSets = map[string]func(program Folder, exports map[string]string) []ChangedFile{
	"lab": func(program Folder, _ map[string]string) []ChangedFile {
		program.Helpers = []string{"server", "schedule", "notes"}
		return instrument(parse([]Folder{program}), Request{})
	},
	"server": func(program Folder, exports map[string]string) []ChangedFile {
		program.Helpers = []string{"schedule"}
		packages := parse([]Folder{program})
		observeAllFields(newModule(packages))
		return instrument(packages, Request{Recorder: recorderRequest([]Folder{program}, exports)})
	},
}

// observeAllFields treats a program as a Raft whose node is its first struct.
func observeAllFields(m *module) {
	if len(m.structs) == 0 {
		return
	}
	hooks := newStateHooks()
	hooks.addRoot(m.structs[0].Obj())
	for field := range m.written {
		hooks.fields[field] = 0
	}
	for _, f := range m.files {
		f.pkg.helper = "state"
		hooks.placeIn(f, observerPath)
	}
}

// A toolchain calls the compiler and the linker without the go command, which would fill its cache
// with programs that run once.
type toolchain struct {
	directory, importConfig string
	exports                 map[string]string
}

func newToolchain(t *testing.T, programs []string) toolchain {
	files := append(glob(labRuntime+"server*.go"), programs...)
	tools := toolchain{directory: goTool("env", "GOTOOLDIR"), exports: exportData(files)}
	// From Go 1.28 on, `go list -export` otherwise gives only types, which cannot be linked.
	archives := exportData(files, "TESTGO_EXPORT_ARCHIVE=1")
	work := t.TempDir()
	archive := filepath.Join(work, "observer.a")
	goTool("tool", "compile", "-p", observerPath, "-o", archive, "testdata/observer.go")
	archives[observerPath] = archive
	config := ""
	for path, file := range archives {
		config += fmt.Sprintf("packagefile %s=%s\n", path, file)
	}
	tools.importConfig = writeFile(filepath.Join(work, "importcfg"), config)
	return tools
}

// run builds a program with a set of hooks, or with none for "", and returns how it has failed.
func (tools toolchain) run(t *testing.T, path, hookSet string) error {
	program := Folder{Name: "main", ImportPath: "main"}
	program.Sources = []Source{{Path: path, Text: readFile(path)}}
	var changed []ChangedFile
	if hookSet != "" {
		changed = hookSets[hookSet](program, tools.exports)
	}
	work := t.TempDir()
	compile := []string{"-importcfg", tools.importConfig, "-p=main", "-dwarf=false", "-o=main.a"}
	for _, source := range sourcesWithHooks(program, changed) {
		name := filepath.Base(source.Path)
		if source.Path != path {
			name = "zz_" + name
			source.Text = withObserverAsRuntime.Replace(source.Text)
		}
		compile = append(compile, writeFile(filepath.Join(work, name), source.Text))
	}
	if err := expectOutput("", work, filepath.Join(tools.directory, "compile"), compile); err != nil {
		return err
	}
	link := []string{"-importcfg", tools.importConfig, "-s", "-w", "-o=main.exe", "main.a"}
	if err := expectOutput("", work, filepath.Join(tools.directory, "link"), link); err != nil {
		return err
	}
	expected, _ := os.ReadFile(strings.TrimSuffix(path, ".go") + ".out")
	return expectOutput(string(expected), work, filepath.Join(work, "main.exe"), nil)
}

var withObserverAsRuntime = strings.NewReplacer(
	`"syscall"`, `syscall "`+observerPath+`"`,
	`"runtime"`, `raftStressRuntime "`+observerPath+`"`,
	"runtime.", "raftStressRuntime.",
)

// This only catches hangs.
const commandLimit = 5 * time.Minute

func expectOutput(expected, directory, program string, args []string) error {
	limited, cancel := context.WithTimeout(context.Background(), commandLimit)
	defer cancel()
	command := exec.CommandContext(limited, program, args...)
	command.Dir = directory
	output, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w\n%.2000s", filepath.Base(program), err, output)
	}
	if string(output) != expected {
		return fmt.Errorf("%s has unexpected output:\n%.2000s", filepath.Base(program), output)
	}
	return nil
}
