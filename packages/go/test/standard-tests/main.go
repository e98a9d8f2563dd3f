// Command standardtests turns the toolchain's tests of standard packages into an ordinary module
// that uses only their public API:
//
//	go run . OUT os net time
//
// It drops each declaration that needs a private name, or does not compile for both linux and js.
// It also drops those that start a process: without its TestMain, a test that starts its own binary
// never stops forking.
package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/printer"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

var (
	fset      = token.NewFileSet()
	importers = []types.Importer{importerFor("linux", runtime.GOARCH), importerFor("js", "wasm")}
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	out := os.Args[1]
	version := build.Default.ReleaseTags[len(build.Default.ReleaseTags)-1]
	write(filepath.Join(out, "go.mod"), "module stdtests\n\ngo "+version[len("go"):]+"\n")
	write(filepath.Join(out, "testenv/testenv.go"), testenv)
	for _, path := range os.Args[2:] {
		extract(out, path)
	}
}

func write(path, text string) {
	must(0, os.MkdirAll(filepath.Dir(path), 0o755))
	must(0, os.WriteFile(path, []byte(text), 0o644))
}

// publicImporter imports the packages of one platform, and refuses the private ones. It reads their
// sources, because compiling the library for a platform would take much longer.
type publicImporter struct {
	system, architecture string
	sources              types.Importer
}

func importerFor(system, architecture string) types.Importer {
	return publicImporter{system, architecture, importer.ForCompiler(fset, "source", nil)}
}

func (p publicImporter) Import(path string) (*types.Package, error) {
	isPrivate := slices.Contains(strings.Split(path, "/"), "internal") || strings.Contains(path, ".")
	if path == "os/exec" || isPrivate {
		return nil, os.ErrNotExist
	}
	if path == "stdtests/testenv" {
		file := must(parser.ParseFile(fset, "testenv.go", testenv, 0))
		return must((&types.Config{Importer: p}).Check(path, fset, []*ast.File{file}, nil)), nil
	}
	// The importer of sources can only use the default context.
	defer func(host build.Context) { build.Default = host }(build.Default)
	build.Default.GOOS, build.Default.GOARCH = p.system, p.architecture
	build.Default.CgoEnabled = false
	if p.architecture != runtime.GOARCH {
		build.Default.ToolTags = slices.DeleteFunc(slices.Clone(build.Default.ToolTags), isOfHost)
	}
	return p.sources.Import(path)
}

// isOfHost reports whether a build tag describes this machine's processor or calling convention.
func isOfHost(tag string) bool {
	return strings.HasPrefix(tag, runtime.GOARCH+".") || strings.Contains(tag, "regabi")
}

func extract(out, path string) {
	pkg := must(build.Import(path, "", 0))
	var files []*ast.File
	add := func(name, text string) {
		text = strings.NewReplacer(
			`"internal/testenv"`, `"stdtests/testenv"`,
			// Otherwise, tests would skip on js exactly where a user's tests would not.
			"runtime.GOOS", `string("linux"[:])`,
			"StartProcess(", "noProcesses(", "ForkExec(", "noProcesses(", "syscall.Exec(", "noProcesses(",
			"package "+pkg.Name+"\n", "package "+pkg.Name+"_test\nimport . "+strconv.Quote(path)+"\n",
		).Replace(text)
		files = append(files, must(parser.ParseFile(fset, name, text, 0)))
	}
	if stubs[path] != "" {
		add("stubs", "package "+pkg.Name+"_test\nimport \"time\""+stubs[path])
	}
	for _, name := range append(pkg.XTestGoFiles, pkg.TestGoFiles...) {
		if !strings.HasPrefix(name, "export_") && !strings.HasPrefix(name, "example") {
			add(name, string(must(os.ReadFile(filepath.Join(pkg.Dir, name)))))
		}
	}
	for changed := true; changed; {
		changed = false
		for _, from := range importers {
			changed = dropBroken(files, from) || changed
		}
	}
	directory := filepath.Join(out, strings.ReplaceAll(path, "/", "-"))
	for i, file := range files {
		var text bytes.Buffer
		must(0, printer.Fprint(&text, fset, file))
		name := strings.TrimSuffix(fset.File(file.Package).Name(), "_test.go")
		write(filepath.Join(directory, fmt.Sprintf("%s%d_test.go", name, i)), text.String())
	}
	// Most packages have no such directory.
	os.CopyFS(filepath.Join(directory, "testdata"), os.DirFS(filepath.Join(pkg.Dir, "testdata")))
}

// dropBroken removes each declaration or import that has a type error. Unused imports go last.
func dropBroken(files []*ast.File, from types.Importer) bool {
	var errors, unused []token.Pos
	config := types.Config{Importer: from, Error: func(err error) {
		e := err.(types.Error)
		if strings.Contains(e.Msg, "imported") && strings.Contains(e.Msg, "not used") {
			unused = append(unused, e.Pos)
		} else if !strings.HasPrefix(e.Msg, "\t") {
			errors = append(errors, e.Pos)
		}
	}}
	config.Check("tests", fset, files, nil)
	if len(errors) == 0 {
		errors = unused
	}
	dropped := false
	isBroken := func(node ast.Node) bool {
		found := slices.ContainsFunc(errors, func(at token.Pos) bool {
			return node.Pos() <= at && at <= node.End()
		})
		dropped = dropped || found
		return found
	}
	for _, file := range files {
		file.Decls = slices.DeleteFunc(file.Decls, func(decl ast.Decl) bool {
			if group, ok := decl.(*ast.GenDecl); ok {
				group.Specs = slices.DeleteFunc(group.Specs, func(s ast.Spec) bool { return isBroken(s) })
				return len(group.Specs) == 0
			}
			isLinked := decl.(*ast.FuncDecl).Body == nil
			dropped = dropped || isLinked
			return isLinked || isBroken(decl)
		})
	}
	return dropped
}
