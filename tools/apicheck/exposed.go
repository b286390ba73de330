package main

import "go/types"

// typeSet holds type names by import path.
type typeSet map[string]map[string]bool

// exposedTypes returns the named types that a program can reach from the public packages of a module.
func exposedTypes(module map[string]*types.Package) typeSet {
	set := typeSet{}
	for path := range module {
		set[path] = map[string]bool{}
	}
	for path, p := range module {
		if internal(path) {
			continue
		}
		for _, name := range p.Scope().Names() {
			set.addExported(p.Scope().Lookup(name))
		}
	}
	return set
}

func (s typeSet) addExported(object types.Object) {
	if object.Exported() {
		s.add(object.Type())
	}
}

// add adds the module's named types that are reachable from t.
func (s typeSet) add(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		s.addNamed(t)
	case *types.Struct:
		for field := range t.Fields() {
			if field.Exported() || field.Embedded() {
				s.add(field.Type())
			}
		}
	case *types.Interface:
		for method := range t.Methods() {
			s.addExported(method)
		}
	case *types.Signature:
		s.add(t.Params())
		s.add(t.Results())
	case *types.Tuple:
		for v := range t.Variables() {
			s.add(v.Type())
		}
	case *types.Map:
		s.add(t.Key())
		s.add(t.Elem())
	case interface{ Elem() types.Type }: // pointer, slice, array or channel
		s.add(t.Elem())
	}
}

func (s typeSet) addNamed(t *types.Named) {
	for argument := range t.TypeArgs().Types() {
		s.add(argument)
	}
	if t.Obj().Pkg() == nil { // predeclared, such as error
		return
	}
	names, inModule := s[t.Obj().Pkg().Path()]
	if !inModule || names[t.Obj().Name()] {
		return
	}
	names[t.Obj().Name()] = true
	s.add(t.Underlying())
	for method := range t.Methods() {
		s.addExported(method)
	}
}
