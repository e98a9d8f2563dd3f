// Command patcher makes the changes of raft-stress in the sources of the standard library and of
// Raft libraries.
//
// It finds each place by the name of its declaration, so a new version of Go may move it to another
// file, reword its comments and rename its parameters. It reads a Request as JSON from its input,
// and writes a Reply; src/build/changes.ts has the edits. GOOS, GOARCH and GOEXPERIMENT in
// its environment select the files of a package. It must compile with Go 1.20.
package main

import (
	"encoding/json"
	"fmt"
	"go/build"
	"os"
	"path/filepath"
)

// Request has the changes for the library in the folder Root.
type Request struct {
	Root    string
	Tags    []string
	Changes []Change
	// Sources replace the files at these paths.
	Sources map[string]string
	// KeepsLines puts the statements of Begin on the line of the opening brace.
	KeepsLines bool
}

// Change is an edit of the declaration Head in Package.
type Change struct {
	Package string
	Head    string

	// One of these is set.
	Begin, End, From, Rename, Declare, Twin string

	To    string
	Count int
}

// Reply has the changed sources by path, or says which place is missing.
type Reply struct {
	Files   map[string]string `json:"files"`
	Missing string            `json:"missing"`
}

func main() {
	var request Request
	err := json.NewDecoder(os.Stdin).Decode(&request)
	if err == nil {
		var reply Reply
		if reply.Files, err = patch(request); err != nil {
			reply.Missing = err.Error()
		}
		err = json.NewEncoder(os.Stdout).Encode(reply)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func patch(request Request) (map[string]string, error) {
	context := build.Default
	context.BuildTags = request.Tags
	packages := map[string]*Package{}
	for _, change := range request.Changes {
		p := packages[change.Package]
		if p == nil {
			var err error
			folder := filepath.Join(request.Root, filepath.FromSlash(change.Package))
			p, err = parse(&context, folder, request.Sources)
			if err != nil {
				return nil, fmt.Errorf("package %s cannot be read: %w", change.Package, err)
			}
			packages[change.Package] = p
		}
		if change.Begin != "" && !request.KeepsLines {
			change.Begin = "\n" + change.Begin
		}
		if err := p.apply(change); err != nil {
			return nil, fmt.Errorf("in package %s, %w", change.Package, err)
		}
	}
	files := map[string]string{}
	for _, p := range packages {
		for _, f := range p.files {
			if len(f.edits) == 0 {
				continue
			}
			text, err := f.edited()
			if err != nil {
				return nil, err
			}
			files[f.path] = text
		}
	}
	return files, nil
}
