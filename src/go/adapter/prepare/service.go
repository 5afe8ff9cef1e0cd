package main

// What the source says about the student's key/value service: its servers, its clerk, and how much of the lab it has.

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"
	"strings"
)

type service struct {
	methods map[string]map[string]*ast.FuncDecl
	// server and clerk are the names of the types that StartKVServer and MakeClerk create.
	server, clerk string
}

// serviceFacts are what the search needs to know of a service.
type serviceFacts struct {
	// HasVersions is set for the clerks of 2025 and later, whose Put takes a version and which have no Append.
	HasVersions bool `json:"hasVersions"`
	// Methods are the names of its handlers.
	Methods []string `json:"methods"`
	// SharedVariables are the package variables that it counts in, each with its place.
	SharedVariables []string `json:"sharedVariables"`
}

func inspectService(m *module) (service, error) {
	s := service{methods: methodsByType(m.service)}
	owners := slices.Sorted(maps.Keys(s.methods))
	for _, owner := range append([]string{"Clerk"}, owners...) {
		get, put := s.methods[owner]["Get"], s.methods[owner]["Put"]
		if s.clerk == "" && get != nil && put != nil && get.Type.Params.NumFields() == 1 {
			s.clerk = owner
		}
	}
	for _, owner := range append([]string{"KVServer"}, owners...) {
		if s.server == "" && owner != s.clerk && len(s.handlers(owner)) > 0 {
			s.server = owner
		}
	}
	folder := shown(m.service.folder)
	if s.clerk == "" || findFunction(m.service.files, "MakeClerk") == nil {
		return s, fmt.Errorf("%s has no MakeClerk, or no clerk with Get(key) and Put(key, value). Restore the signatures of the course's client.go.", folder)
	}
	if s.methods[s.clerk]["Append"] == nil && !s.hasVersions() {
		return s, fmt.Errorf("The clerk in %s has neither Append(key, value) nor Put(key, value, version). Restore the signatures of the course's client.go.", folder)
	}
	return s, nil
}

func findFunction(files []*source, name string) *ast.FuncDecl {
	for _, file := range files {
		for _, function := range file.functions() {
			if function.Recv == nil && function.Name.Name == name {
				return function
			}
		}
	}
	return nil
}

func (s service) hasVersions() bool {
	return s.methods[s.clerk]["Put"].Type.Params.NumFields() == 3
}

// handlers are the methods of a type that labrpc can call, and that do something.
func (s service) handlers(owner string) (all []string) {
	for name, method := range s.methods[owner] {
		params := method.Type.Params
		if params.NumFields() != 2 || method.Type.Results.NumFields() != 0 || len(method.Body.List) == 0 {
			continue
		}
		if _, isPointer := params.List[len(params.List)-1].Type.(*ast.StarExpr); isPointer {
			all = append(all, name)
		}
	}
	slices.Sort(all)
	return all
}

func (s service) findMissingParts(m *module, r *result) {
	files := m.ownFiles(true)
	switch get := s.methods[s.clerk]["Get"]; {
	case !mentions(get, get.Type.Params):
		r.Missing["kv"] = "the clerk's Get does not use its key"
	case s.server == "":
		r.Missing["kv"] = "the server has no handler that does something, with the parameters (args, *reply) and no result"
	case !hasName(files, "Start"):
		r.Missing["kv"] = "the service never calls Start"
	case r.Missing["log"] != "":
		r.Missing["kv"] = "Raft's Start does not use its command"
	}
	if !hasName(files, "RaftStateSize", "PersistBytes") && !comparesLimit(files) && snapshotCall(files) == "" {
		r.Missing["kvSnapshots"] = "the service neither looks at the size of Raft's state nor calls Snapshot"
	}
	if !hasName(m.ownFiles(false), "SnapshotValid") && !m.raft.has("SnapshotValid") {
		r.Unsupported["snapshotIndices"] = "ApplyMsg has no SnapshotValid, so the lab cannot tell where a snapshot ends"
	}
}

// snapshotCall is the first place at which the service gives Raft a snapshot.
func snapshotCall(files []*source) (place string) {
	for _, file := range files {
		each(file.File, func(call *ast.CallExpr) {
			if place == "" && lastName(call.Fun) == "Snapshot" && len(call.Args) == 2 {
				place = strings.Trim(file.place(call), `"`)
			}
		})
	}
	return place
}

// applyReceive is the first place at which the service receives from a channel with the skeleton's name.
func applyReceive(files []*source) string {
	for _, file := range files {
		for node := range ast.Preorder(file.File) {
			loop, isLoop := node.(*ast.RangeStmt)
			receive, isUnary := node.(*ast.UnaryExpr)
			if isLoop && lastName(loop.X) == "applyCh" || isUnary && receive.Op == token.ARROW && lastName(receive.X) == "applyCh" {
				return strings.Trim(file.place(node), `"`)
			}
		}
	}
	return ""
}

func comparesLimit(files []*source) (found bool) {
	for _, file := range files {
		each(file.File, func(e *ast.BinaryExpr) {
			found = found || strings.EqualFold(lastName(e.X), "maxraftstate") || strings.EqualFold(lastName(e.Y), "maxraftstate")
		})
	}
	return found
}

func (s service) facts(m *module) *serviceFacts {
	facts := &serviceFacts{HasVersions: s.hasVersions(), Methods: []string{}, SharedVariables: []string{}}
	for _, owner := range slices.Sorted(maps.Keys(s.methods)) {
		facts.Methods = append(facts.Methods, s.handlers(owner)...)
	}
	for _, p := range m.packages {
		if p.isService {
			facts.SharedVariables = append(facts.SharedVariables, counters(p)...)
		}
	}
	return facts
}

// counters are the package variables that are incremented outside MakeClerk. Up to 2025 the course's tester runs all
// nodes in one process, where such a counter gives unique numbers. In the lab, each node has its own.
func counters(p *pkg) (found []string) {
	for _, file := range p.files {
		isShared := func(name *ast.Ident) bool {
			return slices.ContainsFunc(p.files, func(other *source) bool {
				object := other.Scope.Lookup(name.Name)
				return object != nil && object.Kind == ast.Var && (name.Obj == nil || name.Obj == object)
			})
		}
		for _, function := range file.functions() {
			if file.isCourse || isPartOfMakeClerk(p, function) {
				continue
			}
			for node := range ast.Preorder(function.Body) {
				if name, ok := incremented(node).(*ast.Ident); ok && isShared(name) {
					found = append(found, name.Name+" ("+strings.Trim(file.place(node), `"`)+")")
				}
			}
		}
	}
	return found
}

// isPartOfMakeClerk also holds for a function that nothing else calls.
func isPartOfMakeClerk(p *pkg, function *ast.FuncDecl) bool {
	var callers []string
	for _, file := range p.files {
		for _, caller := range file.functions() {
			each(caller.Body, func(call *ast.CallExpr) {
				if lastName(call.Fun) == function.Name.Name && !slices.Contains(callers, caller.Name.Name) {
					callers = append(callers, caller.Name.Name)
				}
			})
		}
	}
	return function.Name.Name == "MakeClerk" || slices.Equal(callers, []string{"MakeClerk"})
}

// incremented is x in x++, x += 1, x.Add(1) and atomic.AddInt64(&x, 1).
func incremented(node ast.Node) ast.Expr {
	switch node := node.(type) {
	case *ast.IncDecStmt:
		return node.X
	case *ast.AssignStmt:
		if node.Tok == token.ADD_ASSIGN {
			return node.Lhs[0]
		}
	case *ast.CallExpr:
		method, isMethod := node.Fun.(*ast.SelectorExpr)
		if !isMethod || !strings.HasPrefix(method.Sel.Name, "Add") || len(node.Args) == 0 {
			return nil
		}
		if address, ok := node.Args[0].(*ast.UnaryExpr); ok && address.Op == token.AND {
			return address.X
		}
		return method.X
	}
	return nil
}

// registration is the source of the file that is added to the service's package.
func (s service) registration(m *module) string {
	var handlers, clerk strings.Builder
	for _, owner := range slices.Sorted(maps.Keys(s.methods)) {
		for _, name := range s.handlers(owner) {
			fmt.Fprintf(&handlers, "%q: (*%s).%s, ", owner+"."+name, owner, name)
		}
	}
	for _, name := range []string{"Get", "Put", "Append"} {
		if s.methods[s.clerk][name] != nil {
			fmt.Fprintf(&clerk, "%q: (*%s).%[1]s, ", name, s.clerk)
		}
	}
	return fmt.Sprintf(`package %s

import %s %q

func init() {
	%[2]s.RegisterService(%[2]s.Service{
		Start: StartKVServer, MakeClerk: MakeClerk, Server: (*%[4]s)(nil), Clerk: (*%s)(nil),
		Handlers: map[string]interface{}{%s}, Operations: map[string]interface{}{%s}, HasVersions: %t,
		SnapshotCall: %q, ApplyReceive: %q,
	})
}
`, m.service.files[0].Name.Name, hooks, nodePath, s.server, s.clerk, &handlers, &clerk, s.hasVersions(),
		snapshotCall(m.ownFiles(true)), applyReceive(m.ownFiles(true)))
}
