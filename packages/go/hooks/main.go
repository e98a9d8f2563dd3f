// Command hooks inserts calls of the functions in ../runtime into the sources of Go packages.
//
// It reads packages as JSON from its input, and writes the changed files with their hooks as JSON;
// engine/src/build/hooks.ts has both types. Every line keeps its number. It must compile with Go
// 1.20.
package main

import (
	"encoding/json"
	"fmt"
	"os"
)

// A placer inserts the calls of the functions in one file of ../runtime, its helper.
type placer struct {
	place      func(*Package)
	needsTypes bool
}

// To add a kind of hook, write a function that calls File.placed and File.insert, and call it from
// the placer of its helper.
var placers = map[string]placer{
	"codec":    {place: placeCodec},
	"network":  {place: placeNetwork},
	"notes":    {place: placeNotes, needsTypes: true},
	"schedule": {place: placeSchedule, needsTypes: true},
	"server":   {place: placeServer, needsTypes: true},
}

// ChangedFile is a source with at least one hook.
type ChangedFile struct {
	Path    string `json:"path"`
	Package string `json:"package"`
	Text    string `json:"text"`
	Hooks   []Hook `json:"hooks"`
	// Only of the file with the tests of part X, which may have no hook.
	Plans *PlanSupport `json:"plans,omitempty"`
	// Only of the file that declares the GetState of a Raft.
	Handlers []Handler `json:"handlers,omitempty"`
	// Only of the file that declares the struct with the state of a hand-written Raft.
	State *StateLayout `json:"state,omitempty"`
	// The same for the recorder, which needs a term and a role.
	Nodes *StateLayout `json:"nodes,omitempty"`
}

// Request is the input of the program.
type Request struct {
	Folders []Folder
	// The tests of part X that are to be added, by the directory of their package.
	PlanTests map[string][]string
	// Only for a real server.
	State *StateRequest
	// Only to record a plain test or a real server.
	Recorder *RecorderRequest
}

func main() {
	var request Request
	err := json.NewDecoder(os.Stdin).Decode(&request)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(instrument(parse(request.Folders), request))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func instrument(packages []*Package, request Request) []ChangedFile {
	changed := []ChangedFile{}
	changed = append(changed, placePlan(packages, request.PlanTests)...)
	if request.State != nil {
		placeState(packages, request.State)
	}
	for _, p := range packages {
		for _, helper := range p.Helpers {
			if placers[helper].needsTypes {
				p.check(packages)
			}
			p.helper = helper
			placers[helper].place(p)
		}
	}
	if request.Recorder != nil {
		placeRecorder(packages, request.Recorder)
	}
	for _, p := range packages {
		for _, f := range p.files {
			if len(f.hooks) > 0 {
				file := ChangedFile{f.Path, p.name, f.edited(), f.hooks, nil, f.handlers, f.state, f.nodes}
				changed = append(changed, file)
			}
		}
	}
	return changed
}
