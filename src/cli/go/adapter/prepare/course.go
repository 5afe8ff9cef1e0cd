package main

// Adapts the course's own files: the tester goes, and labrpc and the persister report to the lab.

import (
	"errors"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

var testerPattern = regexp.MustCompile(`\*testing\.T\b|labrpc\.MakeNetwork\(|type (rfsrv|Rfproxy|RaftProxy) struct|tester\.(TesterClnt|DaemonClnt)\b`)

// removeTester drops the tester's declarations, except those that the other code uses. They need packages that may not
// be installed, and would double the time that a server takes to start.
func (m *module) removeTester(p *pkg) {
	var testers []*source
	used := map[string]bool{"Persister": true}
	isLibrary := len(p.files) > 0 && p.files[0].Name.Name == "tester"
	for _, file := range p.files {
		if isLibrary || testerPattern.Match(file.text) && !makePattern.Match(file.text) {
			file.isCourse, testers, p.testerText = true, append(testers, file), p.testerText+string(file.text)
		}
	}
	for _, file := range m.files() {
		if slices.Contains(testers, file) {
			continue
		}
		for _, declaration := range file.Decls {
			if slices.Contains(p.files, file) {
				markUses(file, declaration, used)
			}
			each(declaration, func(e *ast.SelectorExpr) {
				used[e.Sel.Name] = used[e.Sel.Name] || isLibrary && strings.HasPrefix(lastName(e.X), "tester")
			})
		}
	}
	for _, file := range testers {
		silenceAnnotations(file)
	}
	kept := map[ast.Decl]bool{}
	for count := -1; count < len(kept); {
		count = len(kept)
		for _, file := range testers {
			for _, declaration := range file.Decls {
				if !kept[declaration] && isUsed(declaration, used) {
					kept[declaration] = true
					markUses(file, declaration, used)
				}
			}
		}
	}
	for _, file := range testers {
		file.keepOnly(kept)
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

// connect routes labrpc's calls through the lab, and tells it of each save.
func (m *module) connect() error {
	isConnected := false
	for _, file := range m.files() {
		file.isCourse = file.isCourse || file.Name.Name == "labrpc" || file.Name.Name == "labgob"
		each(file.File, func(spec *ast.TypeSpec) {
			if fields, ok := spec.Type.(*ast.StructType); ok && spec.Name.Name == "ClientEnd" {
				file.insert(fields.Fields.Opening+1, "LabPeer int;")
			}
		})
		for _, f := range file.functions() {
			params := names(f.Type.Params)
			if receiver(f) == "ClientEnd" && f.Name.Name == "Call" && len(params) == 3 && len(names(f.Recv)) == 1 {
				file.insert(f.Body.Lbrace+1, "return %s.Call(%s.LabPeer, %s);", hooks, names(f.Recv)[0], strings.Join(params, ", "))
				isConnected = true
			}
			if receiver(f) == "Persister" && isSave(f.Name.Name) {
				file.insert(f.Body.Lbrace+1, `%[1]s.Stall("a save"); defer %[1]s.Saved();`, hooks)
			}
		}
	}
	if !isConnected {
		return errors.New("The package labrpc is missing, or has no ClientEnd.Call(method, args, reply). " +
			"Restore the course's folder labrpc next to " + shown(m.raft.folder) + ".")
	}
	return nil
}

func isSave(name string) bool {
	return strings.HasPrefix(strings.ToLower(name), "save")
}
