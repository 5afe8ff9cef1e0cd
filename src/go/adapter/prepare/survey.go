package main

// What the instrumentation of one file has to know of all of them.

import (
	"go/ast"
	"slices"
)

const (
	// unknownField stands for the target of an assignment through a pointer. It is the first of the field names.
	unknownField = "*"
	// A function of at most this many lines says little about why it was called.
	helperLinesMax = 8
)

type survey struct {
	// started has the names of the functions in go statements.
	started map[string]bool
	// helpers has the names of the functions that are short or have several callers. A place in one gets its caller.
	helpers map[string]bool
	// fieldNames are those that are assigned. The inserted calls have their indices.
	fieldNames []string
	// locks are the expressions that are locked, and lockPlaces has for each where.
	locks      []string
	lockPlaces [][]string
}

func surveyOf(m *module) *survey {
	s := &survey{started: map[string]bool{}, helpers: map[string]bool{}, fieldNames: []string{unknownField}}
	files := slices.Concat(m.ownFiles(false), m.ownFiles(true))
	callers := map[string]int{}
	for _, file := range files {
		each(file.File, func(statement *ast.GoStmt) { s.started[lastName(statement.Call.Fun)] = true })
		each(file.File, func(call *ast.CallExpr) { callers[lastName(call.Fun)]++ })
	}
	for _, file := range files {
		for _, function := range file.functions() {
			name := function.Name.Name
			lines := positions.Position(function.End()).Line - positions.Position(function.Pos()).Line + 1
			if callers[name] > 1 || callers[name] == 1 && lines <= helperLinesMax {
				s.helpers[name] = true
			}
		}
	}
	return s
}

func (s *survey) lockNumber(lock, place string) int {
	if !slices.Contains(s.locks, lock) {
		s.locks = append(s.locks, lock)
		s.lockPlaces = append(s.lockPlaces, nil)
	}
	number := slices.Index(s.locks, lock)
	s.lockPlaces[number] = append(s.lockPlaces[number], place)
	return number
}

func (s *survey) fieldNumber(name string) int {
	if !slices.Contains(s.fieldNames, name) {
		s.fieldNames = append(s.fieldNames, name)
	}
	return slices.Index(s.fieldNames, name)
}
