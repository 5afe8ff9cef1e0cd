package main

// Finds what saves into the persister by what it assigns, since students add methods of their own.

import (
	"go/ast"
	"slices"
	"strings"
)

// persister is what the source says about the course's type, or the student's version of it.
type persister struct {
	// fields are those that hold data, and savers the methods that change one.
	fields []string
	savers map[string]bool
}

// persisterUse says whether the student's Raft saves, and why the lab cannot keep what it saves across a crash.
type persisterUse struct {
	saves    bool
	obstacle string
}

func (m *module) persister() persister {
	p := persister{savers: map[string]bool{}}
	for _, file := range m.files() {
		each(file.File, func(spec *ast.TypeSpec) {
			if fields, ok := spec.Type.(*ast.StructType); ok && spec.Name.Name == "Persister" {
				for _, field := range fields.Fields.List {
					for _, name := range field.Names {
						if !strings.HasSuffix(lastName(field.Type), "Mutex") {
							p.fields = append(p.fields, name.Name)
						}
					}
				}
			}
		})
	}
	for count := -1; count < len(p.savers); {
		count = len(p.savers)
		for _, file := range m.files() {
			for _, method := range file.functions() {
				if receiver(method) == "Persister" && p.isSaver(method) {
					p.savers[method.Name.Name] = true
				}
			}
		}
	}
	return p
}

func (p persister) isSaver(method *ast.FuncDecl) (found bool) {
	isReceiver := func(e ast.Expr) bool { return slices.Contains(names(method.Recv), lastName(e)) }
	each(method.Body, func(statement *ast.AssignStmt) { found = found || p.assigns(statement, isReceiver) })
	each(method.Body, func(e *ast.SelectorExpr) { found = found || isReceiver(e.X) && p.savers[e.Sel.Name] })
	return found
}

// assigns reports whether a statement changes a field of something that isPersister accepts.
func (p persister) assigns(statement *ast.AssignStmt, isPersister func(ast.Expr) bool) (found bool) {
	for _, target := range statement.Lhs {
		each(target, func(e *ast.SelectorExpr) { found = found || slices.Contains(p.fields, e.Sel.Name) && isPersister(e.X) })
	}
	return found
}

// directWrites are the assignments to the persister's fields outside its methods, which its own package can make.
func (p persister) directWrites(file *source) (all []*ast.AssignStmt) {
	isPersister := func(e ast.Expr) bool { return strings.Contains(strings.ToLower(lastName(e)), "persist") }
	for _, function := range file.functions() {
		each(function.Body, func(statement *ast.AssignStmt) {
			if receiver(function) != "Persister" && p.assigns(statement, isPersister) {
				all = append(all, statement)
			}
		})
	}
	return all
}

func (m *module) persisterUse() (use persisterUse) {
	p := m.persister()
	for _, file := range m.ownFiles(false) {
		use.saves = use.saves || len(p.directWrites(file)) > 0
		for _, function := range file.functions() {
			if receiver(function) != "Persister" {
				each(function.Body, func(e *ast.SelectorExpr) { use.saves = use.saves || p.savers[e.Sel.Name] })
			}
		}
	}
	if len(p.fields) > 2 {
		use.obstacle = "the Persister has the fields " + strings.Join(p.fields, ", ") +
			", and the lab keeps only the course's two across a crash. Restore the course's persister.go"
	}
	return use
}

func (m *module) reportSaves() {
	p := m.persister()
	for _, file := range m.files() {
		for _, method := range file.functions() {
			if receiver(method) == "Persister" && p.savers[method.Name.Name] {
				file.insert(method.Body.Lbrace+1, `%s.Saving(); defer %[1]s.Saved();`, hooks)
			}
		}
		for _, statement := range p.directWrites(file) {
			file.insert(statement.End(), ";%s.Assigned()", hooks)
		}
	}
}
