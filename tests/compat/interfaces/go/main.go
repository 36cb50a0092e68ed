// Command names prints the public interface of the Go module in a folder, in the format of
// names.py.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// iterator matches the name of a function type. Each can be assigned to the other.
var iterator = regexp.MustCompile(`iter\.Seq2\[(.*?)\]`)

func has(name, fact string) {
	fmt.Printf("has %s\nhas %s: %s\n", name, name, fact)
}

// text returns a type without the names of its parameters, on which no caller depends.
func text(expression ast.Expr) string {
	ast.Inspect(expression, func(node ast.Node) bool {
		if function, ok := node.(*ast.FuncType); ok {
			function.Params, function.Results = unnamed(function.Params), unnamed(function.Results)
		}
		return true
	})
	return iterator.ReplaceAllString(types.ExprString(expression), "func(func($1) bool)")
}

func unnamed(fields *ast.FieldList) *ast.FieldList {
	result := &ast.FieldList{}
	for i := 0; fields != nil && i < len(fields.List); i++ {
		for j := 0; j == 0 || j < len(fields.List[i].Names); j++ {
			result.List = append(result.List, &ast.Field{Type: fields.List[i].Type})
		}
	}
	return result
}

func constraints(parameters *ast.FieldList) string {
	return text(&ast.FuncType{Params: parameters})[len("func"):]
}

// baseName returns the name of a type without its pointer, package and type arguments.
func baseName(expression ast.Expr) string {
	name, _, _ := strings.Cut(text(expression), "[")
	return name[strings.LastIndexAny(name, "*.")+1:]
}

func describeFunction(prefix string, function *ast.FuncDecl) {
	if function.Recv != nil {
		receiver := baseName(function.Recv.List[0].Type)
		if !ast.IsExported(receiver) {
			return
		}
		prefix += receiver + "."
	}
	name := prefix + function.Name.Name
	has(name, text(function.Type))
	has(name, "type parameters "+constraints(function.Type.TypeParams))
}

// describeLiteral prints the fields in order, if another package can omit their names.
func describeLiteral(name string, fields []*ast.Field) {
	var names []string
	for _, field := range fields {
		for _, member := range membersOf(field) {
			if !member.IsExported() {
				return
			}
			names = append(names, member.Name)
		}
	}
	fmt.Printf("literal %s: %s\n", name, strings.Join(names, ", "))
}

func membersOf(field *ast.Field) []*ast.Ident {
	if field.Names == nil {
		return []*ast.Ident{ast.NewIdent(baseName(field.Type))}
	}
	return field.Names
}

func describeType(name string, spec *ast.TypeSpec) {
	has(name, "type parameters "+constraints(spec.TypeParams))
	var fields []*ast.Field
	isInterface := false
	switch kind := spec.Type.(type) {
	case *ast.StructType:
		has(name, "struct")
		fields = kind.Fields.List
		describeLiteral(name, fields)
	case *ast.InterfaceType:
		has(name, "interface")
		fields, isInterface = kind.Methods.List, true
	default:
		has(name, text(kind))
	}
	for _, field := range fields {
		for _, member := range membersOf(field) {
			if isInterface {
				fmt.Printf("needs %s: %s\n", name, member.Name)
			}
			if !member.IsExported() {
				continue
			}
			has(name+"."+member.Name, text(field.Type))
			if field.Names == nil {
				has(name+"."+member.Name, "embedded")
			}
			if field.Tag != nil {
				has(name+"."+member.Name, field.Tag.Value)
			}
		}
	}
}

func describeValues(prefix string, kind token.Token, spec *ast.ValueSpec) {
	for i, name := range spec.Names {
		if !name.IsExported() {
			continue
		}
		has(prefix+name.Name, kind.String())
		if spec.Type != nil {
			has(prefix+name.Name, text(spec.Type))
		}
		if kind == token.CONST && i < len(spec.Values) {
			has(prefix+name.Name, "= "+text(spec.Values[i]))
		}
	}
}

func describeFile(prefix string, file *ast.File) {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && function.Name.IsExported() {
			describeFunction(prefix, function)
		}
		group, ok := declaration.(*ast.GenDecl)
		for i := 0; ok && i < len(group.Specs); i++ {
			switch spec := group.Specs[i].(type) {
			case *ast.TypeSpec:
				if spec.Name.IsExported() {
					describeType(prefix+spec.Name.Name, spec)
				}
			case *ast.ValueSpec:
				describeValues(prefix, group.Tok, spec)
			}
		}
	}
}

func main() {
	root := os.Args[1]
	err := fs.WalkDir(os.DirFS(root), ".", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Base(path) == "internal" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, path), nil, 0)
		if err == nil {
			describeFile(filepath.Join("pawl", filepath.Dir(path))+".", file)
		}
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
}
