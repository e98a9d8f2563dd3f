package gob

import "reflect"

// RaftStressType returns the type that is registered with a name; nil if there is none. With it,
// the codec of the labs decodes values in interfaces that another process has encoded.
func RaftStressType(name string) reflect.Type {
	found, _ := nameToConcreteType.Load(name)
	t, _ := found.(reflect.Type)
	return t
}
