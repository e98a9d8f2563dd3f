// The hooks of runtime/network.go, for the labs' package labrpc.

package main

import (
	"go/ast"
	"go/types"
	"strconv"
	"strings"
)

// The first statements of functions. $0 is the receiver if there is one; the parameters and the
// results follow.
var networkHooks = map[string]struct {
	values    int
	statement string
}{
	"ClientEnd.Call": {5, "raftStressId, raftStressEnded := " +
		"raftStressCall($0.raftStressId, $1, $2, $3, &$4); defer raftStressEnded(); _ = raftStressId"},
	"MakeNetwork":          {1, "defer raftStressMakeNetwork(&$0)"},
	"MakeService":          {2, "raftStressMakeService($0)"},
	"Network.MakeEnd":      {3, "defer raftStressMakeEnd($0, $1, &$2)"},
	"Network.Connect":      {3, "raftStressConnect($0, $1, $2)"},
	"Network.Enable":       {3, "raftStressEnable($0, $1, $2)"},
	"Network.DeleteServer": {2, "raftStressDeleteServer($0, $1)"},
}

// The types that get a field for their number.
var numberedTypes = map[string]bool{"ClientEnd": true, "Network": true, "reqMsg": true}

// isNetwork reports whether the package is labrpc, under any name.
func (p *Package) isNetwork() bool {
	return p.name == p.Name && len(p.Helpers) > 0 && p.Helpers[0] == "network"
}

// placeNetwork reports requests, replies, connections and servers, and delays replies.
func placeNetwork(p *Package) {
	if !hasNumberedTypes(p) {
		return
	}
	isForwarded := false
	p.nodes(func(_ *File, node ast.Node) { isForwarded = isForwarded || forwarded(node) != nil })
	p.functions(func(f *File, function *ast.FuncDecl) {
		if placeFirst(f, function) && fullName(function) == "ClientEnd.Call" {
			numberRequests(f, function)
		}
		placeHandler(f, function, isForwarded)
	})
	p.nodes(func(f *File, node ast.Node) {
		if fields := numberedFields(node); fields != nil {
			f.placed("field", node)
			f.insert(fields.Opening+1, " raftStressId int32;")
		}
		if n, ok := node.(*ast.CompositeLit); ok && numberedTypes[lastName(n.Type)] && isUnkeyed(n) {
			f.placed("field", node)
			f.insert(n.Lbrace+1, "0, ")
		}
	})
}

// placeFirst places the function's hook from networkHooks, and reports whether it has one.
func placeFirst(f *File, function *ast.FuncDecl) bool {
	receiver, parameters, results := function.Recv, function.Type.Params, function.Type.Results
	hook, ok := networkHooks[fullName(function)]
	used := parameters.NumFields()
	// Ignore further parameters of Call, which students add for their logging.
	if fullName(function) == "ClientEnd.Call" && used > 3 {
		used = 3
	}
	if !ok || hook.values != receiver.NumFields()+used+results.NumFields() {
		return false
	}
	values := append(append(f.names(receiver), f.names(parameters)[:used]...), f.names(results)...)
	for i, value := range values {
		hook.statement = strings.ReplaceAll(hook.statement, "$"+strconv.Itoa(i), value)
	}
	f.begin(fullName(function), function.Body, "%s", hook.statement)
	return true
}

// hasNumberedTypes reports whether the package has the types that the helper needs to compile.
func hasNumberedTypes(p *Package) bool {
	count := 0
	p.nodes(func(_ *File, node ast.Node) {
		if numberedFields(node) != nil {
			count++
		}
	})
	return count >= len(numberedTypes)
}

// numberedFields returns the fields if a node declares one of numberedTypes, and otherwise nil.
func numberedFields(node ast.Node) *ast.FieldList {
	if n, ok := node.(*ast.TypeSpec); ok && numberedTypes[n.Name.Name] {
		if t, ok := n.Type.(*ast.StructType); ok {
			return t.Fields
		}
	}
	return nil
}

func isUnkeyed(literal *ast.CompositeLit) bool {
	if len(literal.Elts) == 0 {
		return false
	}
	_, hasKey := literal.Elts[0].(*ast.KeyValueExpr)
	return !hasKey
}

// numberRequests passes the number of a call on to the requests that ClientEnd.Call makes.
func numberRequests(f *File, function *ast.FuncDecl) {
	ast.Inspect(function, func(node ast.Node) bool {
		if n, ok := node.(*ast.CompositeLit); ok && lastName(n.Type) == "reqMsg" && !isUnkeyed(n) {
			f.placed("reqMsg", n)
			f.insert(n.Lbrace+1, "raftStressId: raftStressId, ")
		}
		if args := forwarded(node); args != nil {
			f.placed("forward", args)
			f.insert(args.Pos(), "raftStressTagged(")
			f.insert(args.End(), ", raftStressId)")
		}
		return true
	})
}

// forwarded returns the encoded arguments if node is the call e.callf(..., args), and otherwise
// nil. With it a server of the lab of 2026, which is a process, sends a request to the tester.
func forwarded(node ast.Node) ast.Expr {
	if call, ok := node.(*ast.CallExpr); ok && lastName(call.Fun) == "callf" && len(call.Args) > 0 {
		return call.Args[len(call.Args)-1]
	}
	return nil
}

// placeHandler surrounds the statement method.Call([]reflect.Value{receiver, args, reply}) in a
// function that has the request as a parameter.
func placeHandler(f *File, function *ast.FuncDecl, isForwarded bool) {
	request := ""
	for _, field := range function.Type.Params.List {
		if lastName(field.Type) == "reqMsg" && len(field.Names) == 1 {
			request = field.Names[0].Name
		}
	}
	if request == "" {
		return
	}
	ast.Inspect(function, func(node ast.Node) bool {
		// The tester passes a clerk's request on to a process, as in rs.dispatchf(method, req.args).
		if call, ok := node.(*ast.CallExpr); ok && isForwarded && len(call.Args) == 2 &&
			types.ExprString(call.Args[1]) == request+".args" {
			f.placed("forward", call)
			f.insert(call.Args[1].Pos(), "raftStressTagged(")
			f.insert(call.Args[1].End(), ", %s.raftStressId)", request)
		}
		for _, statement := range statementsIn(node) {
			method, values := reflectedCall(callIn(statement))
			if len(values) != 3 {
				continue
			}
			f.placed("Service.dispatch", statement)
			if isForwarded {
				f.insert(statement.Pos(), "%[1]s.raftStressId |= raftStressTagOf(%[1]s.args); ", request)
			}
			f.insert(statement.Pos(), "raftStressArrived(%s.raftStressId, %s, %s); ",
				request, types.ExprString(values[0]), types.ExprString(values[1]))
			f.insert(statement.End(), "; raftStressAnswered(%s.raftStressId, %s, %s)",
				request, types.ExprString(method), types.ExprString(values[2]))
		}
		return true
	})
}

// reflectedCall returns the parts of method.Call([]reflect.Value{values...}), and otherwise nil.
func reflectedCall(call *ast.CallExpr) (method ast.Expr, values []ast.Expr) {
	if call == nil || lastName(call.Fun) != "Call" || len(call.Args) != 1 {
		return nil, nil
	}
	selector, isSelector := call.Fun.(*ast.SelectorExpr)
	if list, ok := call.Args[0].(*ast.CompositeLit); ok && isSelector {
		return selector.X, list.Elts
	}
	return nil, nil
}
