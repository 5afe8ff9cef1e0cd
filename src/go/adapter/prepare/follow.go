package main

// Inserts the calls of ../node/tap.go into the key/value service. They observe what it gives to Raft and what it gets
// from Raft, without a channel in between, whose buffer would hide deadlocks.

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
)

// repeatablePattern matches the expressions that can be evaluated once more: fields, and calls without arguments.
var repeatablePattern = regexp.MustCompile(`^[\w.]+(\(\))?$`)

func (s instrumenter) followService(declaration ast.Decl) {
	// The receives of a select have to stay as they are.
	inSelect := map[ast.Expr]bool{}
	withOK := map[ast.Expr]bool{}
	for node := range ast.Preorder(declaration) {
		switch node := node.(type) {
		case *ast.CommClause:
			s.followClause(node, inSelect)
		case *ast.AssignStmt:
			withOK[ast.Unparen(node.Rhs[0])] = len(node.Lhs) == 2 && len(node.Rhs) == 1
		case *ast.ValueSpec:
			if len(node.Names) == 2 && len(node.Values) == 1 {
				withOK[ast.Unparen(node.Values[0])] = true
			}
		case *ast.UnaryExpr:
			if node.Op == token.ARROW && !inSelect[node] {
				s.followReceive(node, withOK[node])
			}
		case *ast.RangeStmt:
			if node.Key != nil && node.Value == nil {
				s.received(node.Body.Lbrace+1, node.Key, node.X, "true")
			}
		case *ast.CallExpr:
			s.followCall(node)
		}
	}
}

func (s instrumenter) followClause(clause *ast.CommClause, inSelect map[ast.Expr]bool) {
	switch comm := clause.Comm.(type) {
	case *ast.ExprStmt:
		inSelect[ast.Unparen(comm.X)] = true
	case *ast.AssignStmt:
		receive := ast.Unparen(comm.Rhs[0]).(*ast.UnaryExpr)
		inSelect[receive] = true
		isOpen := "true"
		if len(comm.Lhs) == 2 && lastName(comm.Lhs[1]) != "_" {
			isOpen = s.textOf(comm.Lhs[1])
		}
		s.received(clause.Colon+1, comm.Lhs[0], receive.X, isOpen)
	default:
		return
	}
	s.insert(clause.Colon+1, "%s.Woke(%s);", hooks, s.place(clause))
}

func (s instrumenter) received(at token.Pos, value, channel ast.Expr, isOpen string) {
	name := s.textOf(value)
	// The new variable may hide the one through which the channel was reached.
	isHidden := strings.HasPrefix(s.textOf(channel)+".", name+".")
	if name != "_" && !isHidden && selectorsPattern.MatchString(name) && repeatablePattern.MatchString(s.textOf(channel)) {
		s.insert(at, "%s.Received(%s, %s, func() any { return %s }, %s);", hooks, name, isOpen, s.textOf(channel), s.place(channel))
	}
}

func (s instrumenter) followReceive(receive *ast.UnaryExpr, hasOK bool) {
	hook := ".Receive("
	if hasOK {
		hook = ".ReceiveOK("
	}
	s.wrap(receive, 2, hooks+hook+s.place(receive)+", ")
}

func (s instrumenter) followCall(call *ast.CallExpr) {
	if _, isSelector := call.Fun.(*ast.SelectorExpr); !isSelector {
		return
	}
	hook := ""
	switch name := lastName(call.Fun); {
	case name == "Make" && len(call.Args) >= 4:
		hook = "Making"
	case name == "Start" && len(call.Args) == 1:
		hook = "Starting"
	case name == "Snapshot" && len(call.Args) == 2:
		hook = "Snapshotting"
	default:
		return
	}
	s.wrap(call.Fun, 0, hooks+"."+hook+"("+s.place(call)+", ")
}
