// Does for the tests what engine/src/build does for a run: it reads sources and adds helpers.

package main

import (
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

const observerPath = "test/observer"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func glob(pattern string) []string { return must(filepath.Glob(filepath.FromSlash(pattern))) }

func readFile(path string) string { return string(must(os.ReadFile(path))) }

func writeFile(path, text string) string {
	return must(path, os.WriteFile(path, []byte(text), 0o666))
}

func readSources(pattern string) (sources []Source) {
	for _, path := range glob(pattern) {
		isTester := strings.HasSuffix(path, "_test.go")
		sources = append(sources, Source{Path: path, Text: readFile(path), IsTester: isTester})
	}
	return sources
}

func goTool(args ...string) string { return goToolWith(nil, args...) }

func goToolWith(variables []string, args ...string) string {
	command := exec.Command("go", args...)
	command.Env = append(os.Environ(), "CGO_ENABLED=0")
	command.Env = append(command.Env, variables...)
	command.Stderr = os.Stderr
	return strings.TrimSpace(string(must(command.Output())))
}

// exportData returns the compiled standard packages that some files depend on, by import path.
func exportData(files []string, variables ...string) map[string]string {
	imports := keySet{"runtime": true, "testing": true}
	for _, file := range files {
		tree := must(parser.ParseFile(token.NewFileSet(), file, nil, parser.ImportsOnly))
		for _, each := range tree.Imports {
			imports[must(strconv.Unquote(each.Path.Value))] = true
		}
	}
	list := []string{"list", "-e", "-export", "-deps", "-f", "{{.ImportPath}}={{.Export}}"}
	exports := map[string]string{}
	output := goToolWith(variables, append(list, imports.sorted()...)...)
	for _, line := range strings.Split(output, "\n") {
		if path, file, _ := strings.Cut(line, "="); file != "" {
			exports[path] = file
		}
	}
	return exports
}

func recorderRequest(folders []Folder, exports map[string]string) *RecorderRequest {
	request := &RecorderRequest{Files: map[string]bool{}, Exports: exports}
	for _, folder := range folders {
		for _, source := range folder.Sources {
			request.Files[source.Path] = true
		}
	}
	return request
}

const labRuntime = "../../go-labs/runtime/"

// readRuntime returns the matching files of ../runtime and of the runtime of labs.
func readRuntime(pattern string) []Source {
	return append(readSources("../runtime/"+pattern), readSources(labRuntime+pattern)...)
}

// helperSources returns the files of the runtimes that the hooks in a package call.
func helperSources(name string, changed []ChangedFile) (sources []Source) {
	helpers := keySet{}
	for _, file := range changed {
		if file.Package != name {
			continue
		}
		for _, hook := range file.Hooks {
			helpers[hook.Helper] = true
		}
	}
	if helpers["objects"] {
		helpers["notes"] = true
	}
	for _, helper := range helpers.sorted() {
		for _, source := range readRuntime(helper + "*.go") {
			source.Text = strings.Replace(source.Text, "package PACKAGE", "package "+name, 1)
			sources = append(sources, source)
		}
	}
	return sources
}

// withPlainAtomics undoes placeAtomic, whose functions exist only in the patched library.
func withPlainAtomics(text string) string { return strings.ReplaceAll(text, ".RaftStress", ".") }
