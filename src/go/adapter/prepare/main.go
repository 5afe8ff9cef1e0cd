// Command prepare builds a student's Raft, or the key/value service on it, into a WASI plug-in. It reads a job as JSON
// from its argument, and prints the result as JSON. The student's files are only read: it compiles an instrumented
// copy with the same line numbers.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

type job struct {
	// Folder is where the search for the solution begins.
	Folder string
	// Adapter has this module's source, and Store gets a folder for each solution.
	Adapter, Store string
	Fields, Env    map[string]string
	// ChecksOff are the ids of the properties to leave out.
	ChecksOff []string
	// IsService asks for the key/value service instead of Raft alone.
	IsService bool
}

type result struct {
	Error string `json:"error,omitempty"`
	// Package is the solution's folder, and Work the one that has its node.wasm and its sources.json.
	Package string `json:"package"`
	Work    string `json:"work"`
	// Missing says for each part of the lab that looks unimplemented why it does, and Unsupported why the lab cannot
	// follow it.
	Missing     map[string]string `json:"missing,omitempty"`
	Unsupported map[string]string `json:"unsupported,omitempty"`
	Notes       []string          `json:"notes,omitempty"`
	// HasService says whether the repository has the key/value lab, in any state.
	HasService bool `json:"hasService"`
	// RejectsRepeats says whether that year's tester fails a server that applies an index again.
	RejectsRepeats bool `json:"rejectsRepeats"`
	// LacksPaceTest says whether the package has tests, but not TestCount or, for the service, TestSpeed.
	LacksPaceTest bool          `json:"lacksPaceTest"`
	Service       *serviceFacts `json:"service,omitempty"`
}

func main() {
	var j job
	r := result{Missing: map[string]string{}, Unsupported: map[string]string{}}
	err := json.Unmarshal([]byte(os.Args[1]), &j)
	if err == nil {
		err = r.prepare(j)
	}
	if err != nil {
		r.Error = err.Error()
	}
	json.NewEncoder(os.Stdout).Encode(r)
}

func (r *result) prepare(j job) error {
	folders, err := findSolutions(j.Folder)
	if err != nil {
		return err
	}
	raftFolder, serviceFolder := folders[0], findService(folders[0])
	r.HasService = serviceFolder != ""
	checked, paceTest := raftFolder, "TestCount"
	if j.IsService {
		if serviceFolder == "" {
			return fmt.Errorf("No key/value lab was found next to %s. Expected a package such as kvraft or kvraft1 with "+
				"func StartKVServer(servers []*labrpc.ClientEnd, …). Restore it from the course's repository.", named(raftFolder))
		}
		checked, paceTest = serviceFolder, "TestSpeed"
	} else {
		serviceFolder = ""
		for _, other := range folders[1:] {
			r.Notes = append(r.Notes, "There is another Raft in "+shown(other)+". Name that folder to check it.")
		}
	}
	r.Package = named(checked)
	r.LacksPaceTest = lacksTest(checked, paceTest)
	m, err := load(raftFolder, serviceFolder)
	if err != nil {
		return err
	}
	s, err := inspect(m.raft)
	if err != nil {
		return err
	}
	course := m.course()
	r.RejectsRepeats = course.rejectsRepeats
	s.findMissingParts(m, r)
	if why, isMissing := r.Missing["elections"]; isMissing {
		return fmt.Errorf("%s looks like the untouched skeleton: %s. Write leader election, then run this again.", named(raftFolder), why)
	}
	sum := sha256.Sum256([]byte(checked))
	r.Work = filepath.Join(j.Store, fmt.Sprintf("%s-%x", filepath.Base(checked), sum[:4]))
	b := build{module: m, job: j, work: r.Work, registrations: map[*pkg]string{m.raft: s.registration(m, course, j.Fields)}}
	if j.IsService {
		service, err := inspectService(m)
		if err != nil {
			return err
		}
		if service.findMissingParts(m, r); r.Missing["kv"] != "" {
			return nil
		}
		r.Service = service.facts(m)
		b.registrations[m.service] = service.registration(m)
	}
	if err := m.connect(); err != nil {
		return err
	}
	return r.compile(b)
}

func (r *result) compile(b build) error {
	var rejected compileError
	if err := b.run(true); !errors.As(err, &rejected) {
		return err
	}
	// Without the inserted calls, the compiler's columns are those of the student's files.
	if err := b.run(false); err != nil {
		return err
	}
	if b.IsService {
		return errors.New("The lab cannot follow this service, although it compiles. This is no verdict on it. " +
			"The lab's copy has these errors:\n" + string(rejected))
	}
	r.Unsupported["interleavings"] = "the lab could not instrument this code"
	r.Notes = append(r.Notes, "The lab could not instrument this code, so goroutines do not stall and notes have no lines:\n"+string(rejected))
	return nil
}

// shown is a path as the user would type it.
func shown(path string) string {
	here, _ := os.Getwd()
	if relative, err := filepath.Rel(here, path); err == nil && len(relative) < len(path) {
		return relative
	}
	return path
}

// named is like shown, but has the folder's own name even if the user is in it or below it.
func named(folder string) string {
	if path := shown(folder); filepath.Base(path) == filepath.Base(folder) {
		return path
	}
	return filepath.Base(folder)
}
