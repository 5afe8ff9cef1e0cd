package main

// Loads the Raft package and the local packages that it imports, and gives them import paths in one module.

import (
	"fmt"
	"go/ast"
	gobuild "go/build"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

const (
	moduleName = "student"
	nodePath   = moduleName + "/consensuslab/node"
)

var (
	modulePattern  = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)"?`)
	versionPattern = regexp.MustCompile(`(?m)^go\s+1\.(\d+)\S*`)
	unsafeInPath   = regexp.MustCompile(`\.\.|[^\w./-]|\bvendor\b`)
)

type pkg struct {
	// path is its folder in the copy.
	folder, path string
	files        []*source
	// testerText is the source of the tester's files in it.
	testerText string
	// isService is set if the key/value service imports it, and Raft does not.
	isService bool
}

type module struct {
	// goMod is empty for the layouts without a module.
	root, name, goMod string
	// service is nil if Raft is checked alone.
	raft, service   *pkg
	packages        []*pkg
	hasDependencies bool
	// selected has each x.Name in the code that is kept, and each .Name. It decides what is kept of the tester.
	selected map[string]bool
}

// load reads a Raft, and a service unless its folder is empty. A package that is read later may need more of the
// tester than was kept, so it starts again until nothing is added.
func load(raft, service string) (*module, error) {
	selected := map[string]bool{}
	for {
		count := len(selected)
		m, err := loadOnce(raft, service, selected)
		if err != nil || len(selected) == count {
			return m, err
		}
	}
}

func loadOnce(raft, service string, selected map[string]bool) (m *module, err error) {
	m = &module{root: filepath.Dir(raft), selected: selected}
	for above := raft; above != filepath.Dir(above); above = filepath.Dir(above) {
		text, _ := os.ReadFile(filepath.Join(above, "go.mod"))
		if match := modulePattern.FindSubmatch(text); match != nil {
			m.root, m.name, m.goMod = above, string(match[1]), string(text)
			break
		}
	}
	if m.raft, err = m.add(raft); err != nil {
		return nil, err
	}
	if err = m.followImports(0); err != nil {
		return nil, err
	}
	if service != "" {
		first := len(m.packages)
		if m.service, err = m.add(service); err != nil {
			return nil, err
		}
		if err = m.followImports(first); err != nil {
			return nil, err
		}
		for _, p := range m.packages[first:] {
			p.isService = true
		}
	}
	m.nameFiles()
	return m, nil
}

// followImports goes through the packages from this index on, and those that they add.
func (m *module) followImports(first int) error {
	for i := first; i < len(m.packages); i++ {
		m.removeTester(m.packages[i])
		for _, file := range m.packages[i].files {
			for _, spec := range file.Imports {
				if err := m.follow(m.packages[i], file, spec); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// nameFiles adds the package's folder to the name of each of the student's files whose own name is taken.
func (m *module) nameFiles() {
	taken := map[string]bool{}
	for _, p := range m.packages {
		for _, file := range p.files {
			if file.isCourse {
				continue
			}
			file.label = file.name
			if taken[file.label] {
				file.label = path.Join(path.Base(p.path), file.name)
			}
			if taken[file.label] {
				file.label = path.Join(p.path, file.name)
			}
			taken[file.label] = true
		}
	}
}

func (m *module) add(folder string) (*pkg, error) {
	for _, known := range m.packages {
		if known.folder == folder {
			return known, nil
		}
	}
	relative, _ := filepath.Rel(m.root, folder)
	p := &pkg{folder: folder, path: path.Join("src", unsafeInPath.ReplaceAllString(filepath.ToSlash(relative), "x"))}
	target := gobuild.Default
	target.GOOS, target.GOARCH = "wasip1", "wasm"
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		name := filepath.Join(folder, entry.Name())
		if !isSource(name) {
			continue
		}
		if isBuilt, err := target.MatchFile(folder, entry.Name()); isBuilt || err != nil {
			file, err := parse(name)
			if err != nil {
				return nil, err
			}
			p.files = append(p.files, file)
		}
	}
	m.packages = append(m.packages, p)
	return p, err
}

// follow loads an imported package if it is local, and points the import at its copy.
func (m *module) follow(from *pkg, file *source, spec *ast.ImportSpec) error {
	name, folder := importPath(spec), ""
	first, _, _ := strings.Cut(name, "/")
	switch vendored, sibling := filepath.Join(m.root, "vendor", name), filepath.Join(filepath.Dir(m.raft.folder), path.Base(name)); {
	case gobuild.IsLocalImport(name):
		folder = filepath.Join(from.folder, name)
	case strings.HasPrefix(name+"/", m.name+"/"):
		folder = filepath.Join(m.root, name[len(m.name):])
	case isFolder(filepath.Join(gobuild.Default.GOROOT, "src", name)):
		return nil
	case isFolder(vendored):
		folder = vendored
	case isFolder(sibling) && !strings.Contains(m.goMod, first+"/"):
		folder = sibling
	default:
		m.hasDependencies = true
		return nil
	}
	if !isFolder(folder) {
		return fmt.Errorf("%s: the package %q is missing: there is no folder %s. Restore it from your repository or the course's.",
			positions.Position(spec.Pos()), name, shown(folder))
	}
	imported, err := m.add(folder)
	if err == nil {
		file.replace(spec.Path, strconv.Quote(moduleName+"/"+imported.path))
	}
	return err
}

func (m *module) files() (all []*source) {
	for _, p := range m.packages {
		all = append(all, p.files...)
	}
	return all
}

// ownFiles are the student's, in the service's packages or in the others.
func (m *module) ownFiles(isService bool) (all []*source) {
	for _, p := range m.packages {
		for _, file := range p.files {
			if p.isService == isService && !file.isCourse {
				all = append(all, file)
			}
		}
	}
	return all
}

// copiedGoMod keeps the student's language version, on which loop variables and timers depend. Up to 1.21 those are
// the same, and the inserted calls need generics.
func (m *module) copiedGoMod() string {
	minor := 21
	if match := versionPattern.FindStringSubmatch(m.goMod); match != nil {
		declared, _ := strconv.Atoi(match[1])
		minor = min(max(minor, declared), len(gobuild.Default.ReleaseTags))
	}
	head := fmt.Sprintf("module %s\n\ngo 1.%d\n", moduleName, minor)
	if m.hasDependencies {
		return head + versionPattern.ReplaceAllString(modulePattern.ReplaceAllString(m.goMod, ""), "")
	}
	return head
}
