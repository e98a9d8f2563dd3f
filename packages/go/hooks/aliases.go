// Decides whether a write may change what an expression reads, under any name. Two places may be
// the same memory if they have one type, and either are reached in the same way or one of them is
// behind a pointer.

package main

import (
	"go/ast"
	"go/types"
)

type placeKind int

const (
	inVariable placeKind = iota
	inField
	// An element of a slice or an array.
	inList
	// An element of a map, to which nothing can point. Its type is that of the map.
	inMap
	// An element of a type parameter, or of a type that is not loaded.
	inUnknown
	behindPointer
)

type place struct {
	kind placeKind
	// Only of a variable or a field.
	name       string
	underlying types.Type
}

func (a place) isElement() bool {
	return a.kind == inList || a.kind == inMap || a.kind == inUnknown
}

func (a place) mayBe(b place) bool {
	switch {
	case a.kind == inVariable && b.kind == inVariable:
		// A declaration hides a variable of any type.
		return a.name == b.name
	case a.kind == inUnknown || b.kind == inUnknown:
		return a.isElement() && b.isElement()
	case !types.Identical(a.underlying, b.underlying):
		return false
	case a.kind == behindPointer || b.kind == behindPointer:
		return a.kind != inMap && b.kind != inMap
	}
	return a.kind == b.kind && a.name == b.name
}

// parts returns the fields and the elements of arrays that lie within a place.
func (a place) parts() (parts []place) {
	add := func(part place) { parts = append(append(parts, part), part.parts()...) }
	switch t := a.underlying.(type) {
	case *types.Array:
		add(place{kind: inList, underlying: t.Elem().Underlying()})
	case *types.Struct:
		for i := 0; i < t.NumFields(); i++ {
			add(fieldPlace(t.Field(i)))
		}
	}
	return parts
}

func fieldPlace(field *types.Var) place {
	return place{kind: inField, name: field.Name(), underlying: field.Type().Underlying()}
}

// mayMove reports whether a target may be another place once it and some others have been written.
func (p *Package) mayMove(target ast.Expr, others []ast.Expr) bool {
	return p.mayChange(p.accessOf(target).operands, append([]ast.Expr{target}, others...)...)
}

func (p *Package) mayChange(reads []place, targets ...ast.Expr) bool {
	for _, target := range targets {
		written := p.accessOf(target).place
		for _, read := range reads {
			if written != nil && written.mayContain(read) {
				return true
			}
		}
	}
	return false
}

func (a place) mayContain(read place) bool {
	for _, part := range a.parts() {
		// The struct of a field is among the reads too, and is the more precise test.
		if read.kind != inField && part.mayBe(read) {
			return true
		}
	}
	return a.mayBe(read)
}

// An access has the place that an expression names, if any, and those that are read to find it.
type access struct {
	place    *place
	operands []place
}

func (a access) places() []place {
	if a.place == nil {
		return a.operands
	}
	return append(a.operands, *a.place)
}

// then continues an access, as a.b continues a.
func (a access) then(next place) access { return access{place: &next, operands: a.places()} }

// placesOfValue returns the places on which the whole value of an expression depends.
func (p *Package) placesOfValue(value ast.Expr) []place {
	whole := place{underlying: p.underlyingOf(value)}
	return append(p.accessOf(value).places(), whole.parts()...)
}

// accessOf ignores the parts of an expression that are not pure.
func (p *Package) accessOf(expression ast.Expr) access {
	t := p.underlyingOf(expression)
	switch e := expression.(type) {
	case *ast.Ident:
		return access{place: &place{kind: inVariable, name: e.Name, underlying: t}}
	case *ast.ParenExpr:
		return p.accessOf(e.X)
	case *ast.StarExpr:
		return p.accessOf(e.X).then(place{kind: behindPointer, underlying: t})
	case *ast.SelectorExpr:
		return p.accessOfField(e)
	case *ast.IndexExpr:
		element := p.accessOf(e.X).then(elementOf(p.underlyingOf(e.X)))
		element.operands = append(element.operands, p.placesOfValue(e.Index)...)
		return element
	case *ast.SliceExpr:
		return access{operands: p.accessOf(e.X).places()}
	case *ast.BinaryExpr:
		return access{operands: append(p.placesOfValue(e.X), p.placesOfValue(e.Y)...)}
	}
	return access{}
}

// accessOfField includes the pointers and the embedded fields that a selector implies.
func (p *Package) accessOfField(e *ast.SelectorExpr) access {
	found := p.accessOf(e.X)
	selection := p.info.Selections[e]
	if selection == nil || selection.Kind() != types.FieldVal {
		return found.then(place{kind: inField, name: e.Sel.Name, underlying: p.underlyingOf(e)})
	}
	holder := selection.Recv()
	for _, position := range selection.Index() {
		if pointsToStruct(holder) {
			found = found.then(place{kind: behindPointer, underlying: structOf(holder)})
		}
		field := structOf(holder).Field(position)
		found = found.then(fieldPlace(field))
		holder = field.Type()
	}
	return found
}

func elementOf(collection types.Type) place {
	switch t := pointee(collection).Underlying().(type) {
	case *types.Map:
		return place{kind: inMap, underlying: t}
	case interface{ Elem() types.Type }:
		return place{kind: inList, underlying: t.Elem().Underlying()}
	}
	return place{kind: inUnknown}
}

// underlyingOf returns one type for all those that are not loaded.
func (p *Package) underlyingOf(expression ast.Expr) types.Type {
	if t := p.info.TypeOf(expression); t != nil {
		return t.Underlying()
	}
	return types.Typ[types.Invalid]
}
