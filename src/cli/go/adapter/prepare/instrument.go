package main

// Inserts the calls of ../node/hooks.go into the student's code.

import (
	"go/ast"
	"regexp"
	"slices"
	"strings"
)

var (
	unavailablePattern = regexp.MustCompile(`^((os|ioutil)\.(Open|ReadFile|WriteFile|ReadDir|CreateTemp|TempFile)|` +
		`(net|rpc|http)\.(Dial|Listen|Get|Post)\w*|exec\.Command\w*|signal\.Notify)$`)
	selectorsPattern = regexp.MustCompile(`^[\w.]+$`)
)

// instrumented is the edited text of a file. started has the names of the functions in go statements.
func (s source) instrumented(started map[string]bool) []byte {
	s.edits = slices.Clone(s.edits)
	for _, declaration := range s.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && receiver(function) == "Persister" {
			continue
		}
		for node := range ast.Preorder(declaration) {
			switch node := node.(type) {
			case *ast.FuncDecl:
				if started[node.Name.Name] && node.Body != nil {
					s.insert(node.Body.Lbrace+1, "%s.Stall(%s);", hooks, s.place(node))
				}
			case *ast.GoStmt:
				if literal, ok := node.Call.Fun.(*ast.FuncLit); ok {
					s.insert(literal.Body.Lbrace+1, "%s.Stall(%s);", hooks, s.place(node))
				}
			case *ast.BlockStmt:
				s.statements(node.List)
			case *ast.CaseClause:
				s.statements(node.Body)
			case *ast.CommClause:
				s.statements(node.Body)
			case *ast.ForStmt:
				s.loop(node)
			case *ast.CallExpr:
				s.fileCall(node)
			}
		}
	}
	return s.edited()
}

func (s *source) statements(list []ast.Stmt) {
	for _, statement := range list {
		s.refuseSystemCalls(statement)
		switch statement := statement.(type) {
		case *ast.SendStmt:
			s.send(statement, statement)
		case *ast.SelectStmt:
			for _, clause := range statement.Body.List {
				if send, ok := clause.(*ast.CommClause).Comm.(*ast.SendStmt); ok {
					s.send(statement, send)
				}
			}
		case *ast.AssignStmt:
			s.wrote(statement, statement.Lhs...)
		case *ast.IncDecStmt:
			s.wrote(statement, statement.X)
		case *ast.ExprStmt:
			if call, ok := statement.X.(*ast.CallExpr); ok {
				s.call(call)
			}
		}
	}
}

func (s *source) send(before ast.Stmt, send *ast.SendStmt) {
	// Only an expression without effects can be evaluated twice.
	if channel := s.textOf(send.Chan); selectorsPattern.MatchString(channel) {
		s.insert(before.Pos(), "%s.Sending(%s, %s);", hooks, channel, s.place(send))
	} else {
		s.insert(before.Pos(), "%s.Stall(%s);", hooks, s.place(send))
	}
}

func (s *source) wrote(statement ast.Node, targets ...ast.Expr) {
	for _, target := range targets {
		if _, isVariable := target.(*ast.Ident); !isVariable && lastName(target) != "" {
			s.insert(statement.End(), ";%s.Wrote(%q, %s)", hooks, lastName(target), s.place(statement))
		}
	}
}

func (s *source) call(call *ast.CallExpr) {
	method, ok := call.Fun.(*ast.SelectorExpr)
	switch name := lastName(call.Fun); {
	case !ok:
	case name == "Lock" || name == "RLock":
		s.insert(call.Pos(), "%s.Stall(%s);", hooks, s.place(call))
	case strings.HasPrefix(name, "Fatal") || s.textOf(method) == "os.Exit":
		s.insert(call.Pos(), "%s.Exiting();", hooks)
	case name == "Store" || name == "Add":
		s.wrote(call, method.X)
	case lastName(method.X) == "atomic" && len(call.Args) > 0:
		each(call.Args[0], func(address *ast.UnaryExpr) { s.wrote(call, address.X) })
	}
}

func (s *source) loop(loop *ast.ForStmt) {
	afterKeyword := loop.For + 3
	if !strings.Contains(s.between(afterKeyword, loop.Body.Lbrace), ";") && loop.Init == nil && loop.Post == nil {
		s.insert(afterKeyword, " %[1]sLoop := (%[1]s.Loop{});", hooks)
		s.insert(loop.Body.Lbrace, "; %sLoop.Next(%s) ", hooks, s.place(loop))
	} else {
		s.insert(loop.Body.Lbrace+1, "%s.Count(%s);", hooks, s.place(loop))
	}
}

// refuseSystemCalls looks at a statement without the blocks in it.
func (s *source) refuseSystemCalls(statement ast.Stmt) {
	ast.Inspect(statement, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
			return false
		case *ast.CallExpr:
			if name := s.libraryFunction(node); unavailablePattern.MatchString(name) {
				s.insert(statement.Pos(), "%s.Unavailable(%q, %s);", hooks, name, s.place(node))
			}
		}
		return true
	})
}

// libraryFunction is the name of the called function, if that is in an imported package.
func (s *source) libraryFunction(call *ast.CallExpr) string {
	name := s.textOf(call.Fun)
	if slices.ContainsFunc(s.Imports, func(spec *ast.ImportSpec) bool { return strings.HasPrefix(name, importName(spec)+".") }) {
		return name
	}
	return ""
}

// fileCall turns a log file into debug output. The function stays as an argument, so that its import is still used.
func (s *source) fileCall(call *ast.CallExpr) {
	hook := ".NoFolder"
	switch name := s.libraryFunction(call); name {
	case "os.Create", "os.OpenFile":
		hook = ".LogFile"
		fallthrough
	case "os.Mkdir", "os.MkdirAll", "os.Remove", "os.RemoveAll":
		s.replace(call.Fun, hooks+hook)
		s.insert(call.Lparen+1, "%s, %s, ", s.place(call), name)
	}
}
