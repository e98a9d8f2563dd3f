// Tests that run in real time start the programs of their module as they are built from today's
// sources; see src/programs/real-time.ts.

package exec

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The linker sets this. The folder has a recipe for each program, and the binaries in "built".
var raftStressFolder string

func (c *Cmd) raftStressRefresh() (err error) {
	if c.Err == nil && c.Path != "" {
		c.Path, err = RaftStressFresh(c.Dir, c.Path)
	}
	return err
}

// RaftStressFresh returns the file to use for a program or a plugin at a path, which may be
// relative to a directory. If that is a binary of the module that is missing or may be old, it
// builds one.
func RaftStressFresh(directory, path string) (string, error) {
	name := filepath.Base(path)
	recipeFile := filepath.Join(raftStressFolder, strings.TrimSuffix(name, ".exe")+".recipe")
	recipe, err := os.ReadFile(recipeFile)
	if err != nil {
		return path, nil
	}
	parts := strings.Split(string(recipe), "\x01")
	root, tool, variables, args := parts[0], parts[1], parts[2], parts[3]
	given := path
	if !filepath.IsAbs(given) {
		given, _ = filepath.Abs(filepath.Join(directory, path))
	}
	isInModule := raftStressIsBelow(root, given) ||
		raftStressIsBelow(os.Getenv("RAFT_STRESS_OWN_SOURCES"), given)
	if !isInModule || !raftStressMayBeOld(given, recipeFile) {
		return path, nil
	}
	built := filepath.Join(raftStressFolder, "built", name)
	if _, err := os.Stat(built); err == nil {
		return built, nil
	}
	// Parallel runs may build it at the same time.
	work, err := os.MkdirTemp(filepath.Dir(built), ".")
	if err != nil {
		return path, err
	}
	defer os.RemoveAll(work)
	build := Command(tool, "build", "-o", filepath.Join(work, name))
	build.Args = append(build.Args, strings.Split(args, "\x00")...)
	build.Dir, build.Env = root, append(os.Environ(), strings.Split(variables, "\x00")...)
	if output, err := build.CombinedOutput(); err != nil {
		return path, fmt.Errorf("%s does not compile: %s", name, output)
	}
	os.Rename(filepath.Join(work, name), built)
	return built, nil
}

func raftStressIsBelow(root, path string) bool {
	wanted, err := os.Stat(root)
	for ; err == nil && path != filepath.Dir(path); path = filepath.Dir(path) {
		if each, err := os.Stat(path); err == nil && os.SameFile(each, wanted) {
			return true
		}
	}
	return false
}

// raftStressMayBeOld reports whether a binary is missing, or older than its recipe. A script of the
// same name is no binary.
func raftStressMayBeOld(path, recipeFile string) bool {
	file, err := os.Open(path)
	if err != nil {
		return true
	}
	defer file.Close()
	var start [2]byte
	file.Read(start[:])
	binary, _ := file.Stat()
	recipe, err := os.Stat(recipeFile)
	return err == nil && string(start[:]) != "#!" && binary.ModTime().Before(recipe.ModTime())
}
