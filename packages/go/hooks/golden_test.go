// Compares the output for the packages in testdata/CASE with the golden files beside their sources.

package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/format"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the golden files")

type goldenCase struct {
	// The golden files are testdata/DIRECTORY/PACKAGE/FILE.VARIANT.golden.
	directory, variant string
	// The keys of the placers, by the name of their package.
	helpers                                  map[string][]string
	hasPlan, hasState, hasTrial, hasRecorder bool
	// Every statement has a step, and these would hide the other hooks.
	showsSteps bool
}

func inRaft(helper string) map[string][]string { return map[string][]string{"raft": {helper}} }

var goldenCases = []goldenCase{
	{directory: "candidates", variant: "state", hasState: true, hasTrial: true},
	{directory: "embedded", variant: "state", hasState: true},
	{directory: "lab", variant: "server", hasPlan: true, helpers: map[string][]string{
		"labgob": {"codec"}, "labrpc": {"network"}, "raft": {"server"},
	}},
	{directory: "lab", variant: "notes", helpers: inRaft("notes")},
	{directory: "schedule", variant: "schedule", helpers: inRaft("schedule")},
	{directory: "steps", variant: "notes", helpers: inRaft("notes"), showsSteps: true},
	{directory: "steps", variant: "recorder", hasRecorder: true, showsSteps: true},
	{directory: "writes", variant: "notes", helpers: inRaft("notes")},
	{directory: "writes", variant: "recorder", hasRecorder: true},
	{directory: "writes", variant: "state", hasState: true},
}

func TestGolden(t *testing.T) {
	exports := exportData(glob("testdata/*/*/*.go"))
	for _, c := range goldenCases {
		t.Run(c.directory+"/"+c.variant, func(t *testing.T) {
			request := c.request(exports)
			changed := instrument(parse(request.Folders), request)
			checkTypes(t, request.Folders, changed, exports)
			suffix := "." + c.variant + ".golden"
			outputs := map[string]string{}
			for _, path := range glob(filepath.Join("testdata", c.directory, "*", "*"+suffix)) {
				outputs[path] = ""
			}
			for _, file := range changed {
				outputs[strings.TrimSuffix(file.Path, ".go")+suffix] = c.readable(file)
			}
			for path, output := range outputs {
				compareWithGolden(t, path, output)
			}
		})
	}
}

func (c goldenCase) request(exports map[string]string) (request Request) {
	for _, directory := range glob(filepath.Join("testdata", c.directory, "*")) {
		name := filepath.Base(directory)
		request.Folders = append(request.Folders, Folder{
			Name: name, ImportPath: "test/" + name, Directory: directory, Helpers: c.helpers[name],
			Sources: readSources(filepath.Join(directory, "*.go")),
		})
	}
	if c.hasPlan {
		raft := filepath.Join("testdata", c.directory, "raft")
		request.PlanTests = map[string][]string{raft: {"TestPlanX"}}
	}
	if c.hasState {
		request.State = &StateRequest{Observer: observerPath, HasTrial: c.hasTrial}
	}
	if c.hasRecorder {
		request.Recorder = recorderRequest(request.Folders, exports)
	}
	return request
}

var (
	quotedJSON = regexp.MustCompile(`"\[?\{\\"(\\.|[^"\\])*"`)
	// Any change of a source moves these.
	offsets = regexp.MustCompile(`(raftStress|raftStressFrom|"at":|"decision":)\d+`)
	// These match once the JSON is in back quotes.
	stepHook = regexp.MustCompile(`raftStressOuter := raftStressNoCall|` +
		"defer raftStressEndCall\\(`.*?`.*?\\)|if raftStressHasSteps\\(\\) \\{ .*?`.*?`.*?\\) \\}")
	stepSite = regexp.MustCompile("`\\{\"(branch|step)\".*?`")
)

// readable puts each hook on a line of its own, and appends the other fields of the file.
func (c goldenCase) readable(file ChangedFile) string {
	text := quotedJSON.ReplaceAllStringFunc(file.Text, func(quoted string) string {
		return "`" + strings.ReplaceAll(must(strconv.Unquote(quoted)), "},{", "},\n{") + "`"
	})
	text = offsets.ReplaceAllString(text, "${1}N")
	if !c.showsSteps {
		text = stepSite.ReplaceAllString(stepHook.ReplaceAllString(text, ""), "STEP")
	}
	text = string(must(format.Source([]byte(text)))) + "\n"
	names := keySet{}
	for _, hook := range file.Hooks {
		names[hook.Helper+"/"+hook.Name] = true
	}
	for _, field := range []any{names.sorted(), file.Plans, file.Handlers, file.State, file.Nodes} {
		if encoded := must(json.Marshal(field)); string(encoded) != "null" {
			text += fmt.Sprintf("// %s\n", encoded)
		}
	}
	return text
}

func compareWithGolden(t *testing.T, path, output string) {
	if output == "" {
		t.Errorf("%s: its source got no hooks; delete this file if that is right", path)
		return
	}
	if *update {
		writeFile(path, output)
	}
	golden, err := os.ReadFile(path)
	if err != nil {
		t.Errorf("%v; create it with -update", err)
		return
	}
	got := strings.SplitAfter(output, "\n")
	for i, want := range strings.SplitAfter(string(golden), "\n") {
		if got[i] != want {
			t.Errorf("%s:%d differs; -update rewrites it\n got: %swant: %s", path, i+1, got[i], want)
			return
		}
	}
}
