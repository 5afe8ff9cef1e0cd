package main

// A parsed file, and edits to its text that keep every line where it is.

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// hooks is the name under which the copied files import the package node.
const hooks = "consensusLab"

var positions = token.NewFileSet()

type edit struct {
	from, to token.Pos
	text     string
	// rank orders the edits at one position: what ends an expression is first, and what starts one last.
	rank int
}

type source struct {
	*ast.File
	// label is its name in places. No two of the student's files have the same.
	name, label string
	text        []byte
	edits       []edit
	// isCourse is set for the course's own files, which are not instrumented.
	isCourse bool
}

func parse(file string) (*source, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(positions, shown(file), text, 0)
	if err != nil {
		var errors strings.Builder
		scanner.PrintError(&errors, err)
		return nil, compileError(errors.String())
	}
	isCourse := syntax.Name.Name == "labrpc" || syntax.Name.Name == "labgob"
	return &source{File: syntax, name: filepath.Base(file), text: text, isCourse: isCourse}, nil
}

func (s *source) between(from, to token.Pos) string {
	return string(s.text[from-s.FileStart : to-s.FileStart])
}

func (s *source) textOf(node ast.Node) string {
	return s.between(node.Pos(), node.End())
}

// place is the file and line of a node, as a string literal.
func (s *source) place(node ast.Node) string {
	return strconv.Quote(s.label + ":" + strconv.Itoa(positions.Position(node.Pos()).Line))
}

func (s *source) insert(at token.Pos, format string, args ...any) {
	s.edits = append(s.edits, edit{from: at, to: at, text: fmt.Sprintf(format, args...)})
}

// wrap makes an expression the last argument of a call. opening replaces its first skipped bytes.
func (s *source) wrap(e ast.Expr, skipped token.Pos, opening string) {
	s.edits = append(s.edits, edit{e.Pos(), e.Pos() + skipped, opening, 1}, edit{e.End(), e.End(), ")", -1})
}

func (s *source) replace(node ast.Node, text string) {
	s.edits = append(s.edits, edit{node.Pos(), node.End(), text + strings.Repeat("\n", strings.Count(s.textOf(node), "\n")), 1})
}

func (s *source) edited() []byte {
	edits := slices.Clone(s.edits)
	slices.SortStableFunc(edits, func(a, b edit) int { return cmp.Or(int(a.from-b.from), a.rank-b.rank) })
	var out bytes.Buffer
	done := s.FileStart
	for _, e := range edits {
		if e.from >= done {
			out.WriteString(s.between(done, e.from) + e.text)
			done = e.to
		}
	}
	out.WriteString(s.between(done, s.FileEnd))
	// An edit within a declaration that is removed does not count. None comes before the package's name.
	if at := int(s.Name.End() - s.FileStart); bytes.Contains(out.Bytes(), []byte(hooks+".")) {
		return slices.Insert(out.Bytes(), at, fmt.Appendf(nil, "; import %s %q", hooks, nodePath)...)
	}
	return out.Bytes()
}

func (s *source) functions() (all []*ast.FuncDecl) {
	for _, declaration := range s.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
			all = append(all, function)
		}
	}
	return all
}

func importPath(spec *ast.ImportSpec) string {
	text, _ := strconv.Unquote(spec.Path.Value)
	return text
}

// importName guesses the name of an imported package. The course's tester1 is called tester.
func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return strings.TrimSuffix(path.Base(importPath(spec)), "1")
}

// lastName is x in x, *x, a.x and a.x[i].
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastName(e.X)
	case *ast.IndexExpr:
		return lastName(e.X)
	}
	return ""
}

// receiver is the name of a method's type; empty for a function.
func receiver(function *ast.FuncDecl) string {
	if function.Recv.NumFields() == 0 {
		return ""
	}
	return lastName(function.Recv.List[0].Type)
}

func names(list *ast.FieldList) (all []string) {
	for _, field := range list.List {
		for _, name := range field.Names {
			all = append(all, name.Name)
		}
	}
	return all
}

// hasName reports whether any of these files uses one of the names outside its comments.
func hasName(files []*source, wanted ...string) (found bool) {
	for _, file := range files {
		each(file.File, func(name *ast.Ident) { found = found || slices.Contains(wanted, name.Name) })
	}
	return found
}

// each visits the nodes of one type.
func each[T ast.Node](root ast.Node, visit func(T)) {
	for node := range ast.Preorder(root) {
		if found, ok := node.(T); ok {
			visit(found)
		}
	}
}
