// Command prepare builds a student's Raft into a WASI plug-in. It reads a job as JSON from its argument, and prints
// the result as JSON. The student's files are only read: it compiles an instrumented copy with the same line numbers.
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
}

type result struct {
	Error string `json:"error,omitempty"`
	// Package is the solution's folder, and Work the one that has its node.wasm.
	Package string `json:"package"`
	Work    string `json:"work"`
	// Missing says for each part of the lab that looks unimplemented why it does.
	Missing map[string]string `json:"missing,omitempty"`
	Notes   []string          `json:"notes,omitempty"`
}

func main() {
	var j job
	var r result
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
	r.Package = shown(folders[0])
	for _, other := range folders[1:] {
		r.Notes = append(r.Notes, "There is another Raft in "+shown(other)+". Name that folder to check it.")
	}
	m, err := load(folders[0])
	if err != nil {
		return err
	}
	s, err := inspect(m.raft)
	if err != nil {
		return err
	}
	r.Missing = s.missingParts(m)
	if why, isMissing := r.Missing["elections"]; isMissing {
		return fmt.Errorf("%s looks like the untouched skeleton: %s. Write leader election, then run this again.", r.Package, why)
	}
	sum := sha256.Sum256([]byte(folders[0]))
	r.Work = filepath.Join(j.Store, fmt.Sprintf("%s-%x", filepath.Base(folders[0]), sum[:4]))
	if err := m.connect(); err != nil {
		return err
	}
	b := build{m, j, s.registration(m, j.Fields), r.Work}
	var rejected compileError
	if err = b.run(true); errors.As(err, &rejected) {
		// Without the inserted calls, the compiler's columns are those of the student's files.
		if err = b.run(false); err == nil {
			r.Notes = append(r.Notes, "The lab could not instrument this code, so goroutines do not stall and notes have no lines:\n"+string(rejected))
		}
	}
	return err
}

// shown is a path as the user would type it.
func shown(path string) string {
	here, _ := os.Getwd()
	if relative, err := filepath.Rel(here, path); err == nil && len(relative) < len(path) {
		return relative
	}
	return path
}
