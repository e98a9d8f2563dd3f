// Finds the types that keep a log behind methods, and puts the hooks of
// ../runtime/rafts/own/stores.go into those methods.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"sort"
	"strings"
)

var (
	appendingName = regexp.MustCompile(
		`append|^(store|put|save|set|add|write|insert|push|persist|replace|overwrite)`)
	lastIndexName = regexp.MustCompile(
		`^(get)?(last|latest)(log)?(entry)?` + indexWord + `?((and)?term)?$`)
	deletingName = regexp.MustCompile(
		`trunc|trim|delete|remove|discard|compact|drop|purge|clear|reset|restore|install`)
	// A store may keep the other parts of the state too.
	harmlessName = regexp.MustCompile(`^(get|read)|term|vote|commit|applied|state|uint`)
	// A server is more likely to use another store.
	standInName = regexp.MustCompile(`mem|mock|fake|test|cache`)
)

// A logStore has methods that append entries with an index and a term, and one for the last index.
type logStore struct {
	// Counts from 1.
	number                        int
	owner                         *types.Named
	entry                         types.Type
	appends, deletes, lastIndexes []storeMethod
}

type storeMethod struct {
	file      *File
	syntax    *ast.FuncDecl
	signature *types.Signature
}

func findStores(s *stateSearch) (stores []*logStore) {
	methods := s.methodsByOwner()
	for _, owner := range s.structs {
		store := &logStore{number: len(stores) + 1, owner: owner}
		for _, method := range methods[owner.Obj()] {
			if store.entry == nil {
				store.entry = s.entryAppendedBy(method)
			}
		}
		if store.entry == nil {
			continue
		}
		for _, method := range methods[owner.Obj()] {
			store.classify(method)
		}
		if len(store.lastIndexes) > 0 {
			stores = append(stores, store)
		}
	}
	isStandIn := func(i int) bool {
		return standInName.MatchString(nameKey(stores[i].owner.Obj().Name()))
	}
	sort.SliceStable(stores, func(i, j int) bool { return !isStandIn(i) && isStandIn(j) })
	return stores
}

func (m *module) methodsByOwner() map[*types.TypeName][]storeMethod {
	methods := map[*types.TypeName][]storeMethod{}
	for _, f := range m.files {
		for _, declaration := range f.tree.Decls {
			function, ok := declaration.(*ast.FuncDecl)
			if !ok || function.Body == nil {
				continue
			}
			if signature := f.pkg.signatureOf(function); signature != nil && signature.Recv() != nil {
				owner := typeNameOf(signature.Recv().Type())
				methods[owner] = append(methods[owner], storeMethod{f, function, signature})
			}
		}
	}
	return methods
}

// entryAppendedBy returns nil unless the method takes structs with a term and an index.
func (s *stateSearch) entryAppendedBy(method storeMethod) types.Type {
	// The description of a snapshot has both too.
	if !method.mayAppend() || strings.Contains(method.name(), "snap") {
		return nil
	}
	for _, parameter := range typesIn(method.signature.Params()) {
		entry := itemType(parameter)
		fields := s.pathsFrom(entry)
		hasTerm := len(s.candidates(entryTermPart, fields)) > 0
		if hasTerm && len(s.candidates(entryIndexPart, fields)) > 0 {
			return entry
		}
	}
	return nil
}

// classify takes a method for a deletion if in doubt, which only suspends some checks.
func (store *logStore) classify(method storeMethod) {
	name := method.name()
	values := method.values()
	hasEntries := store.entriesParameter(method) >= 0
	isCommand := len(values) == 0 && method.takesNumber() && !harmlessName.MatchString(name)
	if isCommand || deletingName.MatchString(name) {
		store.deletes = append(store.deletes, method)
	}
	if hasEntries && method.mayAppend() {
		store.appends = append(store.appends, method)
	}
	if lastIndexName.MatchString(name) && !method.takesNumber() && len(values) > 0 {
		isOnlyTerm := strings.HasSuffix(name, "term") && len(values) == 1
		if isInteger(values[0]) && !isOnlyTerm || types.Identical(pointee(values[0]), store.entry) {
			store.lastIndexes = append(store.lastIndexes, method)
		}
	}
}

// entriesParameter returns -1 if the method takes no entries.
func (store *logStore) entriesParameter(method storeMethod) int {
	for i, parameter := range typesIn(method.signature.Params()) {
		if types.Identical(itemType(parameter), store.entry) {
			return i
		}
	}
	return -1
}

// hasAny reports whether one of the paths ends in the store itself.
func (store *logStore) hasAny(paths []fieldPath) bool {
	fields := structOf(store.owner)
	for _, path := range paths {
		for i := 0; i < fields.NumFields(); i++ {
			if fields.Field(i).Pos() == path.leaf().Pos() {
				return true
			}
		}
	}
	return false
}

func (method storeMethod) name() string { return nameKey(method.syntax.Name.Name) }

// mayAppend excludes a method that can refuse its entries in another way than with an error.
func (method storeMethod) mayAppend() bool {
	for _, value := range method.values() {
		if !isInteger(value) {
			return false
		}
	}
	return appendingName.MatchString(method.name())
}

func (method storeMethod) takesNumber() bool {
	for _, parameter := range typesIn(method.signature.Params()) {
		if isInteger(parameter) {
			return true
		}
	}
	return false
}

// values returns the types of the results, without a final error.
func (method storeMethod) values() []types.Type {
	results := typesIn(method.signature.Results())
	if last := len(results) - 1; last >= 0 && named(results[last], "error") != nil {
		return results[:last]
	}
	return results
}

func typesIn(tuple *types.Tuple) (all []types.Type) {
	for i := 0; i < tuple.Len(); i++ {
		all = append(all, tuple.At(i).Type())
	}
	return all
}

func isInteger(t types.Type) bool { return basicInfo(t)&types.IsInteger != 0 }

// itemType returns E for E, *E, []E and []*E.
func itemType(t types.Type) types.Type {
	if slice, ok := t.Underlying().(*types.Slice); ok {
		t = slice.Elem()
	}
	return pointee(t)
}

// placeIn begins with the deletions, because the runtime ignores one within an append.
func (store *logStore) placeIn(f *File) {
	place := func(methods []storeMethod, hookOf func(storeMethod) string) {
		for _, method := range methods {
			if method.file == f {
				const format = "if raftStressState.Store == %d { defer %s }"
				f.begin("store", method.syntax.Body, format, store.number, hookOf(method))
			}
		}
	}
	place(store.deletes, deleteHook)
	place(store.appends, store.appendHook)
	place(store.lastIndexes, lastIndexHook)
}

func (store *logStore) appendHook(method storeMethod) string {
	position := store.entriesParameter(method)
	entries := method.file.names(method.syntax.Type.Params)[position]
	// The method may give its copy of an entry the index.
	if types.Identical(method.signature.Params().At(position).Type(), store.entry) {
		entries = "&" + entries
	}
	const format = "raftStressState.EndAppend(raftStressState.BeginAppend(%s, %s), %s)"
	return fmt.Sprintf(format, method.receiver(), entries, method.errorAddress())
}

func deleteHook(storeMethod) string {
	return "raftStressState.EndDelete(raftStressState.BeginDelete())"
}

func lastIndexHook(method storeMethod) string {
	result := method.file.names(method.syntax.Type.Results)[0]
	const format = "raftStressState.SawLast(%s, raftStressState.StoreVersion(), &%s, %s)"
	return fmt.Sprintf(format, method.receiver(), result, method.errorAddress())
}

// receiver returns nil for a value, which has no identity.
func (method storeMethod) receiver() string {
	if !is[*types.Pointer](method.signature.Recv().Type()) {
		return "nil"
	}
	return method.file.names(method.syntax.Recv)[0]
}

func (method storeMethod) errorAddress() string {
	position := len(method.values())
	if position == method.signature.Results().Len() {
		return "nil"
	}
	return "&" + method.file.names(method.syntax.Type.Results)[position]
}
