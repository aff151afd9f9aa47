// Prints the exported names of the package in a folder, as one fact per line.
package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"log"
	"os"
)

func main() {
	sources := importer.ForCompiler(token.NewFileSet(), "source", nil).(types.ImporterFrom)
	checked, err := sources.ImportFrom(".", os.Args[1], 0)
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range checked.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}
		switch object := checked.Scope().Lookup(name).(type) {
		case *types.TypeName:
			printType(name, object.Type())
		case *types.Const:
			fmt.Println(name, text(object.Type()), "=", object.Val().ExactString())
		default:
			fmt.Println(name, text(object.Type()))
		}
	}
}

func printType(name string, declared types.Type) {
	switch declared.Underlying().(type) {
	case *types.Struct:
		fmt.Println("type", name, "struct")
		printFields(name, declared)
	case *types.Signature:
		// An option is a function of a private type.
		fmt.Println("type", name, "func")
	default:
		fmt.Println("type", name, text(declared.Underlying()))
	}
	for receiver, owner := range map[string]types.Type{name: declared, "*" + name: types.NewPointer(declared)} {
		methods := types.NewMethodSet(owner)
		for index := 0; index < methods.Len(); index++ {
			if method := methods.At(index).Obj(); method.Exported() {
				fmt.Printf("(%s).%s %s\n", receiver, method.Name(), text(method.Type()))
			}
		}
	}
}

// printFields includes the fields that embedded structs promote.
func printFields(name string, owner types.Type) {
	if pointer, ok := owner.(*types.Pointer); ok {
		owner = pointer.Elem()
	}
	fields, ok := owner.Underlying().(*types.Struct)
	for index := 0; ok && index < fields.NumFields(); index++ {
		field := fields.Field(index)
		if field.Exported() {
			fmt.Printf("%s.%s %s\n", name, field.Name(), text(field.Type()))
		}
		if field.Embedded() {
			printFields(name, field.Type())
		}
	}
}

// text leaves out the names of parameters, on which no caller depends.
func text(described types.Type) string {
	if f, ok := described.(*types.Signature); ok {
		described = types.NewSignatureType(nil, nil, nil, unnamed(f.Params()), unnamed(f.Results()), f.Variadic())
	}
	return types.TypeString(described, (*types.Package).Name)
}

func unnamed(tuple *types.Tuple) *types.Tuple {
	variables := make([]*types.Var, tuple.Len())
	for index := range variables {
		variables[index] = types.NewParam(token.NoPos, nil, "", tuple.At(index).Type())
	}
	return types.NewTuple(variables...)
}
