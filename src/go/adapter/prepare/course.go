package main

// Removes the course's tester from the copy.

import (
	"go/ast"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	testerPattern = regexp.MustCompile(`\*testing\.T\b|labrpc\.MakeNetwork\(|type (rfsrv|rsmSrv|Rfproxy|RaftProxy) struct|` +
		`tester\.(TesterClnt|DaemonClnt)\b`)
	entryPattern = regexp.MustCompile(`(?m)^func (StartKVServer|MakeClerk|MakeRSM)\(`)
)

// lacksTest says whether a folder has tests, and none with this name. One without any is taken to be the course's.
func lacksTest(folder, name string) bool {
	hasTests := false
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), "_test.go") {
			hasTests = true
			if text, _ := os.ReadFile(filepath.Join(folder, entry.Name())); strings.Contains(string(text), "func "+name) {
				return false
			}
		}
	}
	return hasTests
}

// removeTester drops the tester's declarations, except those that the other code uses. They need packages that may not
// be installed, and would double the time that a server takes to start.
func (m *module) removeTester(p *pkg) {
	var testers []*source
	used := map[string]bool{"Persister": true}
	isLibrary := len(p.files) > 0 && slices.Contains([]string{"tester", "kvtest"}, p.files[0].Name.Name)
	for _, file := range p.files {
		isStudents := makePattern.Match(file.text) || entryPattern.Match(file.text)
		if isLibrary || testerPattern.Match(file.text) && !isStudents {
			file.isCourse = true
			testers = append(testers, file)
			p.testerText += string(file.text)
			silenceAnnotations(file)
			routeClerkCalls(file)
			continue
		}
		forgetTesterClient(file)
		for _, declaration := range file.Decls {
			markUses(file, declaration, used)
			m.markSelections(file, declaration)
		}
	}
	for selection := range m.selected {
		if owner, name, _ := strings.Cut(selection, "."); owner == "" {
			used[selection] = true
		} else if len(testers) > 0 && owner == strings.TrimSuffix(path.Base(p.path), "1") {
			used[name] = true
		}
	}
	kept := map[ast.Decl]bool{}
	for count := -1; count < len(kept); {
		count = len(kept)
		for _, file := range testers {
			for _, declaration := range file.Decls {
				if !kept[declaration] && isUsed(declaration, used) {
					kept[declaration] = true
					markUses(file, declaration, used)
					m.markSelections(file, declaration)
				}
			}
		}
	}
	for _, file := range testers {
		file.keepOnly(kept)
	}
}

// markSelections records what a declaration takes from other packages, and the methods that it may call.
func (m *module) markSelections(file *source, declaration ast.Decl) {
	each(declaration, func(e *ast.SelectorExpr) {
		if !file.isCourse {
			m.selected["."+e.Sel.Name] = true
		}
		for _, spec := range file.Imports {
			if importName(spec) == lastName(e.X) {
				m.selected[strings.TrimSuffix(path.Base(importPath(spec)), "1")+"."+e.Sel.Name] = true
			}
		}
	})
}

// forgetTesterClient changes the type of the parameter through which the servers of 2026 reach the tester's process.
func forgetTesterClient(file *source) {
	for _, function := range file.functions() {
		for _, param := range function.Type.Params.List {
			if lastName(param.Type) == "TesterClnt" {
				file.replace(param.Type, "any")
				param.Type = ast.NewIdent("any")
			}
		}
	}
}

// markUses adds the package-level names that a declaration has, and its selectors with a dot before them.
func markUses(file *source, declaration ast.Decl, used map[string]bool) {
	selected := map[*ast.Ident]bool{}
	each(declaration, func(e *ast.SelectorExpr) { selected[e.Sel], used["."+e.Sel.Name] = true, true })
	each(declaration, func(name *ast.Ident) {
		if !selected[name] && (name.Obj == nil || name.Obj == file.Scope.Lookup(name.Name)) {
			used[name.Name] = true
		}
	})
}

func isUsed(declaration ast.Decl, used map[string]bool) (found bool) {
	if function, ok := declaration.(*ast.FuncDecl); ok {
		name, owner := function.Name.Name, receiver(function)
		return owner == "Persister" || used[owner] && used["."+name] || owner == "" && used[name] && name != "init"
	}
	each(declaration, func(spec *ast.TypeSpec) { found = found || used[spec.Name.Name] })
	each(declaration, func(spec *ast.ValueSpec) {
		found = found || slices.ContainsFunc(spec.Names, func(name *ast.Ident) bool { return used[name.Name] })
	})
	return found
}

// silenceAnnotations empties the functions with which a solution can draw into the tester's timeline.
func silenceAnnotations(file *source) {
	for _, function := range file.functions() {
		if results := function.Type.Results; strings.Contains(function.Name.Name, "Annotat") && results.NumFields() <= 1 {
			body := "{}"
			if results.NumFields() == 1 {
				body = "{ return *new(" + file.textOf(results.List[0].Type) + ") }"
			}
			file.replace(function.Body, body)
			function.Body.List = nil
		}
	}
}

func (s *source) keepOnly(kept map[ast.Decl]bool) {
	used := map[string]bool{}
	s.Decls = slices.DeleteFunc(s.Decls, func(declaration ast.Decl) bool {
		if group, ok := declaration.(*ast.GenDecl); kept[declaration] {
			markUses(s, declaration, used)
		} else if !ok || group.Tok != token.IMPORT {
			s.replace(declaration, "")
		}
		return !kept[declaration]
	})
	s.Imports = slices.DeleteFunc(s.Imports, func(spec *ast.ImportSpec) bool {
		if !used[importName(spec)] {
			s.replace(spec, `_ "errors"`)
		}
		return !used[importName(spec)]
	})
}
