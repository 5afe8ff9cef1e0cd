package main

// Writes the copy into a temporary folder, and compiles it.

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

var copiedFilePattern = regexp.MustCompile(`(?m)(?:^|\s)src[/\\]\S*\.go:|^# .*\n`)

// compileError is the text of the compiler.
type compileError string

func (e compileError) Error() string {
	text := strings.TrimSpace(string(e))
	for _, sign := range []string{"GOPROXY=off", "go.sum", "no required module", "is not in std"} {
		if strings.Contains(text, sign) {
			return "A package is missing:\n" + text + "\nThe lab downloads nothing. Check the import, run `go mod tidy` in your module, and try again."
		}
	}
	return "The code does not compile:\n" + text + "\nFix that, and try again."
}

type build struct {
	*module
	job
	// registrations has the source of the file that is added to a package.
	registrations map[*pkg]string
	work          string
}

// generated is the file that takes the place of ../node/generated.go.
const generated = `//go:build go1.24

package node

import "os"

const hasService = %t

var (
	fieldNames = %#v
	helpers    = %#v
	ownFiles   = map[string]ownFile{%s}
	lockPlaces = %#v
	checksOff  = %#v
)

func init() {
	for name, value := range (%#v) {
		os.Setenv(name, value)
	}
}
`

func (b build) sources(isInstrumented bool) map[string][]byte {
	top := b.raft
	if b.service != nil {
		top = b.service
	}
	sum, _ := os.ReadFile(filepath.Join(b.root, "go.sum"))
	all := map[string][]byte{
		"go.mod": []byte(b.copiedGoMod()),
		"go.sum": sum,
		// The course's servers share one generator, so they draw different numbers even after the same rand.Seed.
		"main.go": fmt.Appendf(nil, "//go:debug randseednop=1\npackage main\n\nimport _ \"%s/%s\"\n\nfunc main() {}\n", moduleName, top.path),
	}
	for p, text := range b.registrations {
		all[p.path+"/zz_consensus_lab.go"] = []byte(text)
	}
	survey := surveyOf(b.module)
	var ownFiles strings.Builder
	for _, p := range b.packages {
		for _, file := range p.files {
			name := p.path + "/" + file.name
			if isInstrumented && !file.isCourse {
				all[name] = file.instrumented(survey, p.isService)
			} else {
				all[name] = file.edited()
			}
			if !file.isCourse {
				fmt.Fprintf(&ownFiles, "%q: {%q, %t}, ", moduleName+"/"+name, file.label, p.isService)
			}
		}
	}
	all["consensuslab/node/generated.go"] = fmt.Appendf(nil, generated, b.service != nil, survey.fieldNames, survey.helpers, &ownFiles,
		survey.lockPlaces, b.ChecksOff, b.Env)
	return all
}

// writeSources keeps the student's files as they were compiled, in the format of docs/wasm-plugins.md.
func (b build) writeSources() error {
	files := map[string]string{}
	for _, file := range b.files() {
		if !file.isCourse {
			files[file.label] = string(file.text)
		}
	}
	text, _ := json.Marshal(map[string]any{"version": 1, "files": files})
	return os.WriteFile(filepath.Join(b.work, "sources.json"), text, 0o600)
}

func (b build) run(isInstrumented bool) error {
	if err := os.MkdirAll(b.work, 0o700); err != nil {
		return err
	}
	b.removeInterrupted()
	sources := b.sources(isInstrumented)
	module, stampFile := filepath.Join(b.work, "node.wasm"), filepath.Join(b.work, "built.txt")
	// Go would link the module again. A go.mod can replace a dependency with a folder, whose changes only Go sees.
	hasOtherSources := strings.Contains(string(sources["go.mod"]), "=>")
	if stamp, _ := os.ReadFile(stampFile); !hasOtherSources && string(stamp) == b.stamp(sources, module) {
		return b.writeSources()
	}
	folder, err := os.MkdirTemp(b.work, "build")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	if err := os.CopyFS(filepath.Join(folder, "consensuslab", "node"), os.DirFS(filepath.Join(b.Adapter, "node"))); err != nil {
		return err
	}
	for name, text := range sources {
		file := filepath.Join(folder, name)
		os.MkdirAll(filepath.Dir(file), 0o700)
		if err := os.WriteFile(file, text, 0o600); err != nil {
			return err
		}
	}
	// Without paths and a build id, the same source gives the same module in any folder.
	compiler := exec.Command("go", "build", "-buildmode=c-shared", "-trimpath", "-buildvcs=false", "-mod=mod",
		"-ldflags=-s -w -buildid= -checklinkname=0", "-o", "node.wasm")
	compiler.Dir = folder
	compiler.Env = append(compiler.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if output, err := compiler.CombinedOutput(); err != nil && len(output) > 0 {
		return compileError(copiedFilePattern.ReplaceAllStringFunc(string(output), b.original))
	} else if err != nil {
		return fmt.Errorf("go build has failed: %w", err)
	}
	if err := b.writeSources(); err != nil {
		return err
	}
	built := filepath.Join(folder, "node.wasm")
	if err := os.WriteFile(stampFile, []byte(b.stamp(sources, built)), 0o600); err != nil {
		return err
	}
	return os.Rename(built, module)
}

// stamp is a checksum of a module and of what it is built from. The adapter's folder stands for Go's version too.
func (b build) stamp(sources map[string][]byte, module string) string {
	sum := sha256.New()
	json.NewEncoder(sum).Encode([]any{b.Adapter, os.Getenv("GOEXPERIMENT"), os.Getenv("GOWASM"), sources})
	code, _ := os.ReadFile(module)
	sum.Write(code)
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// removeInterrupted removes the copies that Ctrl-C has left.
func (b build) removeInterrupted() {
	entries, _ := os.ReadDir(b.work)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && strings.HasPrefix(entry.Name(), "build") && time.Since(info.ModTime()) > time.Hour {
			os.RemoveAll(filepath.Join(b.work, entry.Name()))
		}
	}
}

// original names the student's file in place of its copy, and drops the headings with our import paths.
func (b build) original(match string) string {
	if match[0] == '#' {
		return ""
	}
	file := strings.TrimSpace(match)
	for _, p := range b.packages {
		if filepath.ToSlash(filepath.Dir(file)) == p.path {
			return strings.TrimSuffix(match, file) + shown(filepath.Join(p.folder, filepath.Base(file)))
		}
	}
	return match
}
