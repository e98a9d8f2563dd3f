// The hooks of runtime/codec.go.

package main

import "go/ast"

// placeCodec replaces gob in the labs' package labgob by a faster codec that also counts the bytes.
func placeCodec(p *Package) {
	p.nodes(func(f *File, node ast.Node) {
		n, ok := node.(*ast.SelectorExpr)
		if !ok {
			return
		}
		if from, ok := n.X.(*ast.Ident); !ok || from.Name != "gob" {
			return
		}
		switch n.Sel.Name {
		case "Encoder", "Decoder", "NewEncoder", "NewDecoder":
			f.placed("codec", n)
			f.replace(n.Pos(), int(n.Sel.Pos()-n.Pos()), "raftStress")
			// Go rejects unused imports.
			f.appendix = "\nvar _ = gob.Register\n"
		}
	})
}
