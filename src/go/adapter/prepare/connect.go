package main

// Makes the course's network and persister report to the lab, and reads from the course's files how that year's
// tester behaves.

import (
	"errors"
	"go/ast"
	"regexp"
	"strings"
)

var (
	// Up to 2020, the goroutine that reads the apply channel starts before Make is called.
	earlyReaderPattern   = regexp.MustCompile(`(?s)applyCh := make\([^\n]*\s*go func\(\) \{\s*for \w+ := range applyCh`)
	uncheckedArgsPattern = regexp.MustCompile(`(?m)^\s*\w+\.Encode\(args\)\s*$`)
)

// course has what differs between the years.
type course struct {
	readsDuringMake, loadsSnapshots, rejectsRepeats, ignoresEncodeErrors bool
}

func (m *module) course() course {
	tester := m.raft.testerText
	c := course{
		readsDuringMake: earlyReaderPattern.MatchString(tester),
		loadsSnapshots:  strings.Contains(tester, "ingestSnap"),
		rejectsRepeats:  tester == "" || strings.Contains(tester, "expected index"),
	}
	for _, file := range m.files() {
		if file.Name.Name == "labrpc" && uncheckedArgsPattern.Match(file.text) {
			c.ignoresEncodeErrors = true
		}
	}
	return c
}

// connect routes labrpc's calls through the lab, and tells it of each save.
func (m *module) connect() error {
	isConnected := false
	for _, file := range m.files() {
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
		}
	}
	if !isConnected {
		return errors.New("The package labrpc is missing, or has no ClientEnd.Call(method, args, reply). " +
			"Restore the course's folder labrpc next to " + shown(m.raft.folder) + ".")
	}
	m.reportSaves()
	return nil
}

// routeClerkCalls replaces the method through which the clerks of 2025 and later call a server by its name.
func routeClerkCalls(file *source) {
	for _, f := range file.functions() {
		if params := names(f.Type.Params); receiver(f) == "Clnt" && f.Name.Name == "Call" && len(params) == 4 {
			file.replace(f.Body, "{ return "+hooks+".CallNamed("+strings.Join(params, ", ")+") }")
			f.Body.List = nil
		}
	}
}
