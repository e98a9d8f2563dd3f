// Type-checks the output against the declarations in ../runtime.

package main

import (
	"go/ast"
	compiled "go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"strings"
	"testing"
)

// A typeChecker checks the packages whose sources it has as they are imported.
type typeChecker struct {
	t         *testing.T
	positions *token.FileSet
	standard  types.Importer
	sources   map[string][]Source
	checked   map[string]*types.Package
}

func checkTypes(t *testing.T, folders []Folder, changed []ChangedFile, exports map[string]string) {
	c := typeChecker{t: t, positions: token.NewFileSet(), checked: map[string]*types.Package{}}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	c.standard = compiled.ForCompiler(c.positions, "gc", open)
	c.sources = map[string][]Source{
		observerPath:                 readSources("../runtime/rafts/own/*.go"),
		"test/labrpc/" + planPackage: readRuntime("plan/*.go"),
	}
	for _, folder := range folders {
		c.sources[folder.ImportPath] = sourcesWithHooks(folder, changed)
	}
	for _, folder := range folders {
		must(c.Import(folder.ImportPath))
	}
}

func sourcesWithHooks(folder Folder, changed []ChangedFile) []Source {
	sources := helperSources(folder.Name, changed)
	isChanged := keySet{}
	for _, file := range changed {
		if file.Package == folder.Name {
			isChanged[file.Path] = true
			sources = append(sources, Source{Path: file.Path, Text: withPlainAtomics(file.Text)})
		}
	}
	for _, source := range folder.Sources {
		if !isChanged[source.Path] {
			sources = append(sources, source)
		}
	}
	return sources
}

func (c typeChecker) Import(path string) (*types.Package, error) {
	if c.sources[path] == nil {
		return c.standard.Import(path)
	}
	if c.checked[path] == nil {
		var trees []*ast.File
		for _, source := range c.sources[path] {
			trees = append(trees, must(parser.ParseFile(c.positions, source.Path, source.Text, 0)))
		}
		config := types.Config{Importer: c, Error: c.report}
		c.checked[path], _ = config.Check(path, c.positions, trees, nil)
	}
	return c.checked[path], nil
}

// report ignores the errors in ../runtime, which needs the patched standard library.
func (c typeChecker) report(err error) {
	if !strings.HasPrefix(err.Error(), "..") {
		c.t.Error(err)
	}
}
