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
	wrapperPattern   = regexp.MustCompile(`(?i)lock|acquire`)
	channelPattern   = regexp.MustCompile(`^\(?\*?[\w.]+\)?$`)
	itemPattern      = regexp.MustCompile(`^[\w.\[\]]+$`)
	selectorsPattern = regexp.MustCompile(`^[\w.]+$`)
)

// instrumenter edits one file.
type instrumenter struct {
	*source
	*survey
	isService bool
}

// instrumented is the edited text of a file.
func (file source) instrumented(all *survey, isService bool) []byte {
	file.edits = slices.Clone(file.edits)
	s := instrumenter{&file, all, isService}
	for _, declaration := range s.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && receiver(function) == "Persister" {
			continue
		}
		if isService {
			s.followService(declaration)
		}
		for node := range ast.Preorder(declaration) {
			s.statements(statementsOf(node))
			switch node := node.(type) {
			case *ast.FuncDecl:
				if !isService {
					s.followReply(node)
				}
				if s.started[node.Name.Name] && node.Body != nil {
					s.insert(node.Body.Lbrace+1, "%s.Stall(%s);", hooks, s.place(node))
				}
			case *ast.GoStmt:
				if literal, ok := node.Call.Fun.(*ast.FuncLit); ok {
					s.insert(literal.Body.Lbrace+1, "%s.Stall(%s);", hooks, s.place(node))
				}
			case *ast.ForStmt:
				s.loop(node)
			case *ast.CallExpr:
				s.fileCall(node)
			}
		}
	}
	return s.edited()
}

func (s instrumenter) statements(list []ast.Stmt) {
	for _, statement := range list {
		s.refuseSystemCalls(statement)
		switch statement := statement.(type) {
		case *ast.SendStmt:
			if s.send(statement, statement) {
				s.insert(statement.End(), ";%s.Sent(%[1]sSend, true)}", hooks)
			}
		case *ast.SelectStmt:
			s.selectSends(statement)
		case *ast.ReturnStmt:
			if s.isService {
				s.insert(statement.Pos(), "%s.Returning(%s);", hooks, s.place(statement))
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

// send returns whether it has opened a block, in which the caller has to report the end of the send.
func (s instrumenter) send(before ast.Stmt, send *ast.SendStmt) bool {
	// Only an expression without effects can be evaluated twice.
	channel := s.textOf(send.Chan)
	if s.isService {
		s.insert(before.Pos(), "%s.Notifying(%s);", hooks, s.place(send))
		return false
	}
	if !channelPattern.MatchString(channel) {
		s.insert(before.Pos(), "%s.Stall(%s);", hooks, s.place(send))
		return false
	}
	s.insert(before.Pos(), "{%sSend := %[1]s.Sending(%s, %s);", hooks, channel, s.place(send))
	return true
}

// selectSends follows the first send of a select.
func (s instrumenter) selectSends(statement *ast.SelectStmt) {
	for _, clause := range statement.Body.List {
		send, isSend := clause.(*ast.CommClause).Comm.(*ast.SendStmt)
		if !isSend || !s.send(statement, send) {
			continue
		}
		for _, other := range statement.Body.List {
			s.insert(other.(*ast.CommClause).Colon+1, "%s.Sent(%[1]sSend, %t);", hooks, other == clause)
		}
		s.insert(statement.End(), "}")
		return
	}
}

func (s instrumenter) wrote(statement ast.Node, targets ...ast.Expr) {
	hook := "Wrote"
	if s.isService {
		hook = "ServiceWrote"
	}
	for _, target := range targets {
		name := lastName(target)
		if _, isVariable := target.(*ast.Ident); isVariable || name == "" {
			continue
		}
		if star, isStar := target.(*ast.StarExpr); isStar {
			if _, isVariable := star.X.(*ast.Ident); isVariable {
				name = unknownField
			}
		}
		s.insert(statement.End(), ";%s.%s(%d, %s)", hooks, hook, s.fieldNumber(name), s.place(statement))
	}
}

func (s instrumenter) call(call *ast.CallExpr) {
	method, ok := call.Fun.(*ast.SelectorExpr)
	switch name := lastName(call.Fun); {
	case !ok && name == "delete" && len(call.Args) == 2:
		s.wrote(call, call.Args[0])
	case !ok && name == "copy" && len(call.Args) == 2 && !s.isService:
		if slice, isSlice := call.Args[0].(*ast.SliceExpr); isSlice {
			s.wrote(call, slice.X)
		}
	case !ok && name == "close" && s.isService:
		s.insert(call.Pos(), "%s.Notifying(%s);", hooks, s.place(call))
	case !ok:
	case name == "Lock" || name == "RLock":
		s.insert(call.Pos(), "%s.Stall(%s);", hooks, s.place(call))
		s.locked(call, method)
	case name == "Wait" && len(call.Args) == 0:
		s.insert(call.End(), ";%s.Relocked(%s, %s)", hooks, s.receiverOf(call, method), s.place(call))
	case strings.HasPrefix(name, "Fatal") || s.textOf(method) == "os.Exit":
		s.insert(call.Pos(), "%s.Exiting();", hooks)
	case name == "Store" || name == "Add":
		s.wrote(call, method.X)
	case lastName(method.X) == "atomic" && len(call.Args) > 0:
		each(call.Args[0], func(address *ast.UnaryExpr) { s.wrote(call, address.X) })
	}
}

// locked gives the caller's place for a function that only wraps the lock, and so returns with it on purpose.
func (s instrumenter) locked(call *ast.CallExpr, method *ast.SelectorExpr) {
	place := s.place(call)
	number := s.lockNumber(s.textOf(method.X), strings.Trim(place, `"`))
	isWrapper := func(f *ast.FuncDecl) bool {
		return f.Pos() < call.Pos() && call.End() < f.End() && wrapperPattern.MatchString(f.Name.Name)
	}
	if method.Sel.Name == "RLock" {
		place = `""`
	} else if slices.ContainsFunc(s.functions(), isWrapper) {
		place = hooks + ".CallerOfWrapper()"
	}
	s.insert(call.End(), ";%s.Locked(%d, %s, %s)", hooks, number, s.receiverOf(call, method), place)
}

// receiverOf is an expression for the receiver of a call; nil unless that can be evaluated again without effects.
func (s instrumenter) receiverOf(call *ast.CallExpr, method *ast.SelectorExpr) string {
	switch text := s.textOf(method.X); {
	case s.libraryFunction(call) != "":
	case selectorsPattern.MatchString(text):
		return "&" + text
	// An item of a map has no address.
	case itemPattern.MatchString(text):
		return text
	}
	return "nil"
}

func (s instrumenter) loop(loop *ast.ForStmt) {
	afterKeyword := loop.For + 3
	if !strings.Contains(s.between(afterKeyword, loop.Body.Lbrace), ";") && loop.Init == nil && loop.Post == nil {
		s.insert(afterKeyword, " %[1]sLoop := (%[1]s.Loop{});", hooks)
		s.insert(loop.Body.Lbrace, "; %sLoop.Next(%s) ", hooks, s.place(loop))
	} else {
		s.insert(loop.Body.Lbrace+1, "%s.Count(%s);", hooks, s.place(loop))
	}
}

// refuseSystemCalls looks at a statement without the blocks in it.
func (s instrumenter) refuseSystemCalls(statement ast.Stmt) {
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
	isCalled := func(spec *ast.ImportSpec) bool {
		// The course has a package rpc of its own.
		return strings.HasPrefix(name, importName(spec)+".") && (importName(spec) != "rpc" || importPath(spec) == "net/rpc")
	}
	if slices.ContainsFunc(s.Imports, isCalled) {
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
