package main

// What the source says about the student's server: its type, its methods, and which parts of the lab it has.

import (
	"fmt"
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var candidatePattern = regexp.MustCompile(`(?i)candidat[eo]r?_?(state|role|status|mode|node|type)?$`)

type solution struct {
	// server is the name of the type with GetState and Start.
	server  string
	methods map[string]*ast.FuncDecl
}

// methodsByType has the exported methods of a package's types, with those of the types that they embed.
func methodsByType(p *pkg) map[string]map[string]*ast.FuncDecl {
	methods, embedded := map[string]map[string]*ast.FuncDecl{}, map[string][]string{}
	for _, file := range p.files {
		for _, function := range file.functions() {
			if owner := receiver(function); owner != "" && function.Name.IsExported() {
				if methods[owner] == nil {
					methods[owner] = map[string]*ast.FuncDecl{}
				}
				methods[owner][function.Name.Name] = function
			}
		}
		each(file.File, func(spec *ast.TypeSpec) {
			if fields, ok := spec.Type.(*ast.StructType); ok {
				for _, field := range fields.Fields.List {
					if len(field.Names) == 0 {
						embedded[spec.Name.Name] = append(embedded[spec.Name.Name], lastName(field.Type))
					}
				}
			}
		})
	}
	complete := map[string]map[string]*ast.FuncDecl{}
	for _, owner := range slices.Concat(slices.Collect(maps.Keys(methods)), slices.Collect(maps.Keys(embedded))) {
		complete[owner] = map[string]*ast.FuncDecl{}
		for _, part := range append(embedded[owner], owner) {
			maps.Copy(complete[owner], methods[part])
		}
	}
	return complete
}

func inspect(raft *pkg) (solution, error) {
	methods := methodsByType(raft)
	for _, owner := range append([]string{"Raft"}, slices.Sorted(maps.Keys(methods))...) {
		all := methods[owner]
		if all["GetState"] != nil && all["Start"] != nil && all["Start"].Type.Results.NumFields() == 3 {
			return solution{owner, all}, nil
		}
	}
	return solution{}, fmt.Errorf("No type in %s has the methods GetState and Start of the course's skeleton. Restore their signatures.", shown(raft.folder))
}

func mentions(function *ast.FuncDecl, list *ast.FieldList) (found bool) {
	each(function.Body, func(name *ast.Ident) { found = found || slices.Contains(names(list), name.Name) })
	return found
}

func (s solution) findMissingParts(m *module, r *result) {
	missing := r.Missing
	if f := s.methods["GetState"]; !mentions(f, f.Recv) {
		missing["elections"] = "GetState does not look at the server"
	}
	if f := s.methods["Start"]; !mentions(f, f.Type.Params) {
		missing["log"] = "Start does not use its command"
	}
	if use := m.persisterUse(); use.obstacle != "" {
		r.Unsupported["persistence"] = use.obstacle
	} else if !use.saves {
		missing["persistence"] = "nothing is saved in the persister"
	}
	if f := s.methods["Snapshot"]; f == nil || f.Type.Params.NumFields() != 2 || !m.raft.has("SnapshotValid") {
		missing["snapshots"] = "there is no Snapshot(index, data) or no SnapshotValid"
	} else if !mentions(f, f.Type.Params) {
		missing["snapshots"] = "Snapshot does not use its arguments"
	}
}

func (p *pkg) has(word string) bool {
	return slices.ContainsFunc(p.files, func(file *source) bool { return strings.Contains(string(file.text), word) })
}

// isCalled reports whether the lab may have to call a method: it is the service's, or a string may name it.
func (s solution) isCalled(m *module, name string) bool {
	raft := m.raft
	if name == "CondInstallSnapshot" && m.service != nil {
		return hasName(m.ownFiles(true), name)
	}
	if name == "CondInstallSnapshot" {
		// Later testers do not call it, even if the skeleton still has it.
		return raft.testerText == "" || strings.Contains(raft.testerText, "."+name+"(")
	}
	return name == "Start" || name == "Snapshot" || raft.has(s.server+"."+name) || raft.has(`"`+name+`"`) || raft.has("."+name+`"`) ||
		slices.Contains([]string{"GetState", "RequestVote", "AppendEntries", "InstallSnapshot"}, name)
}

// registration is the source of the file that is added to the student's package.
func (s solution) registration(m *module, c course, fields map[string]string) string {
	var methods, candidates []string
	for _, name := range slices.Sorted(maps.Keys(s.methods)) {
		if s.isCalled(m, name) {
			methods = append(methods, fmt.Sprintf("%q: (*%s).%[1]s", name, s.server))
		}
	}
	for _, file := range m.raft.files {
		for name, object := range file.Scope.Objects {
			if (object.Kind == ast.Con || object.Kind == ast.Var) && !file.isCourse && candidatePattern.MatchString(name) {
				candidates = append(candidates, name)
			}
		}
	}
	// An event such as BecomeCandidate has a longer name than the role.
	slices.Sort(candidates)
	slices.SortStableFunc(candidates, func(a, b string) int { return len(a) - len(b) })
	return fmt.Sprintf(`package %s

import %s %q

func init() {
	%[2]s.Register(%[2]s.Solution{
		Make: Make, Server: (*%[4]s)(nil), Methods: map[string]interface{}{%s},
		Candidates: []interface{}{%s}, Fields: %#v, Persists: %t, SkipsCovered: %t,
		ReadsDuringMake: %t, IgnoresEncodeErrors: %t,
	})
}
`, m.raft.files[0].Name.Name, hooks, nodePath, s.server, strings.Join(methods, ", "),
		strings.Join(candidates[:min(1, len(candidates))], ""), fields, m.persisterUse().saves,
		s.methods["CondInstallSnapshot"] != nil && !c.loadsSnapshots, c.readsDuringMake, c.ignoresEncodeErrors)
}
