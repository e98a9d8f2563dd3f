// Gives the names of enumerations to the recorder; see engine/runtime/library/runtime/constants.go.

package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
)

// constantsOfType returns those that the package of a named integer type declares.
func constantsOfType(t types.Type) (constants []*types.Const) {
	declared, ok := t.(*types.Named)
	if !ok || basicInfo(t)&types.IsInteger == 0 {
		return nil
	}
	scope := declared.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		if each, ok := scope.Lookup(name).(*types.Const); ok && each.Type() == t {
			constants = append(constants, each)
		}
	}
	return constants
}

// nameConstants leaves out a value with several names, and a type with a single constant, which is
// rather a number with a limit.
func nameConstants(f *File) {
	var pairs []string
	scope := f.pkg.types.Scope()
	for _, name := range scope.Names() {
		declared, ok := scope.Lookup(name).(*types.TypeName)
		if !ok || declared.IsAlias() || !f.contains(declared.Pos()) {
			continue
		}
		constants := constantsOfType(declared.Type())
		names := map[string]int{}
		for _, each := range constants {
			names[each.Val().String()]++
		}
		for _, each := range constants {
			// Those of another file may exist only in tests.
			if len(constants) > 1 && names[each.Val().String()] == 1 && f.contains(each.Pos()) {
				pairs = append(pairs, fmt.Sprintf("%[1]s, %[1]q", each.Name()))
			}
		}
	}
	if pairs != nil {
		f.placed("constants", f.tree)
		f.appendix += "\nvar _ = raftStressNameConstants(" + strings.Join(pairs, ", ") + ")\n"
	}
}

// isNamedConstant accepts a constant that keeps its own integer type in an interface.
func isNamedConstant(f *File, value ast.Expr) bool {
	constant := constantIn(f, value)
	return constant != nil && is[*types.Named](constant.Type()) &&
		basicInfo(constant.Type())&types.IsInteger != 0
}

// constantIn returns nil unless an expression is the name of a declared constant.
func constantIn(f *File, value ast.Expr) *types.Const {
	name, _ := value.(*ast.Ident)
	if selector, ok := value.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	if constant, ok := f.pkg.info.Uses[name].(*types.Const); ok && constant.Pkg() != nil {
		return constant
	}
	return nil
}
