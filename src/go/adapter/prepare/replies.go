package main

// Inserts the calls of ../node/exchange.go, which say what lines have made the reply to a call.

import "go/ast"

// followReply takes the last parameter for a reply if it is a pointer. The hooks ignore any other value.
func (s instrumenter) followReply(function *ast.FuncDecl) {
	params := names(function.Type.Params)
	if function.Body == nil || len(params) == 0 || params[len(params)-1] == "_" {
		return
	}
	list := function.Type.Params.List
	if _, isPointer := list[len(list)-1].Type.(*ast.StarExpr); !isPointer {
		return
	}
	reply := params[len(params)-1]
	isHandler := len(params) == 2 && function.Type.Results.NumFields() == 0
	ast.Inspect(function.Body, func(node ast.Node) bool {
		for _, statement := range statementsOf(node) {
			if _, isReturn := statement.(*ast.ReturnStmt); isReturn && isHandler {
				s.insert(statement.Pos(), "%s.Replying(%s, %s);", hooks, reply, s.place(statement))
			} else if s.assignsThrough(statement, reply) {
				s.insert(statement.End(), ";%s.WroteReply(%s, %s)", hooks, reply, s.place(statement))
			}
		}
		_, isLiteral := node.(*ast.FuncLit)
		return !isLiteral
	})
}

func (s instrumenter) assignsThrough(statement ast.Stmt, pointer string) bool {
	if assignment, ok := statement.(*ast.AssignStmt); ok {
		for _, target := range assignment.Lhs {
			if text := s.textOf(target); text == "*"+pointer || text == pointer+"."+lastName(target) {
				return true
			}
		}
	}
	return false
}

func statementsOf(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.BlockStmt:
		return node.List
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	}
	return nil
}
