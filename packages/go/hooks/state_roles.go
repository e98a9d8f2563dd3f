// Finds out which values of a field mean leader and candidate.

package main

import (
	"go/types"
	"regexp"
	"strconv"
	"strings"
)

var roleConstant = regexp.MustCompile(
	`^(?:raft|node|server|peer|role|state|status|mode|type|st|[krs])*` +
		`(leader|candidate|follower)[rs]?(?:role|state|status|mode|type|node)?$`)

// roleNamed returns "" for a constant that is no role.
func roleNamed(constant *types.Const) string {
	key := nameKey(constant.Name())
	if t, ok := constant.Type().(*types.Named); ok {
		key = strings.TrimPrefix(key, nameKey(t.Obj().Name()))
	}
	if match := roleConstant.FindStringSubmatch(key); match != nil {
		return match[1]
	}
	return ""
}

// constantsOf returns the constants of a field's own type.
func (m *module) constantsOf(field *types.Var) (constants []*types.Const) {
	for _, each := range m.constants {
		if is[*types.Named](each.Type()) && types.Identical(each.Type(), field.Type()) {
			constants = append(constants, each)
		}
	}
	return constants
}

func hasLeader(constants []*types.Const) bool {
	for _, each := range constants {
		if roleNamed(each) == "leader" {
			return true
		}
	}
	return false
}

// roleConstants also serves a plain or an atomic field. Its own package is searched first.
func (m *module) roleConstants(field *types.Var) []*types.Const {
	typed := m.constantsOf(field)
	// In `Follower State = 0; Candidate = 1; Leader = 2`, only the first constant has the type.
	isPartlyTyped := len(typed) == 1 && roleNamed(typed[0]) != ""
	if len(typed) > 0 && !isPartlyTyped {
		return typed
	}
	var local, all []*types.Const
	for _, each := range m.constants {
		isSameKind := basicInfo(each.Type())&types.IsString == basicInfo(field.Type())&types.IsString
		if roleNamed(each) == "" || !isSameKind && !m.isAtomic(field) {
			continue
		}
		all = append(all, each)
		if each.Pkg() == field.Pkg() {
			local = append(local, each)
		}
	}
	if hasLeader(local) {
		return local
	}
	return all
}

// roleValues has the roles and the names of constants, by their values in JSON. Without roles, the
// runtime looks for "leader" in a string or in the name of a type.
type roleValues struct {
	Roles     map[string]string `json:"roles"`
	Constants map[string]string `json:"constants"`
}

// rolesOf reports whether a leader can be recognised. `given` has the user's values for a leader
// and a candidate.
func (m *module) rolesOf(field *types.Var, given []string) (roleValues, bool) {
	values := roleValues{Roles: map[string]string{}, Constants: map[string]string{}}
	if m.isBool(field) {
		// An atomic.Bool holds a number.
		values.Roles = map[string]string{"true": "leader", "1": "leader"}
		return values, true
	}
	if types.IsInterface(field.Type()) && len(given) == 0 {
		return values, m.hasLeaderType(field.Type())
	}
	constants := m.roleConstants(field)
	for _, each := range constants {
		values.Constants[each.Val().ExactString()] = each.Name()
		if role := roleNamed(each); role != "" && len(given) == 0 {
			values.Roles[each.Val().ExactString()] = role
		}
	}
	for i, role := range []string{"leader", "candidate"} {
		if i < len(given) {
			values.Roles[m.valueNamed(given[i], constants)] = role
		}
	}
	isString := basicInfo(field.Type())&types.IsString != 0
	mayHoldName := isString || m.typeTexts[field.Pos()] == "atomic.Value"
	return values, len(given) > 0 || hasLeader(constants) || mayHoldName && len(constants) == 0
}

// guessedRoles returns the constants of a leader and a candidate, or nil. Roles are usually
// declared in the order follower, candidate, leader.
func (m *module) guessedRoles(field *types.Var) []string {
	constants := m.constantsOf(field)
	if len(constants) < 3 {
		return nil
	}
	return []string{constants[2].Name(), constants[1].Name()}
}

// hasRoleTypes reports whether an interface has one implementation for each role.
func (m *module) hasRoleTypes(role types.Type) bool {
	roles := keySet{}
	for _, each := range m.implementations(role) {
		if match := roleConstant.FindStringSubmatch(nameKey(each.Obj().Name())); match != nil {
			roles[match[1]] = true
		}
	}
	return len(roles) == 3
}

func (m *module) hasLeaderType(role types.Type) bool {
	for _, each := range m.implementations(role) {
		if strings.Contains(nameKey(each.Obj().Name()), "leader") {
			return true
		}
	}
	return false
}

// valueNamed returns the JSON for a constant's name, a number or a string.
func (m *module) valueNamed(name string, preferred []*types.Const) string {
	for _, each := range append(preferred, m.constants...) {
		if each.Name() == name {
			return each.Val().ExactString()
		}
	}
	if _, err := strconv.Atoi(name); err == nil {
		return name
	}
	return strconv.Quote(name)
}
