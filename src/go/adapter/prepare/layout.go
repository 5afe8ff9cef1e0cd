package main

// Finds the packages with the student's Raft and key/value service, by what they declare and not by their names.

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	depthMax   = 6
	foldersMax = 20_000
)

var (
	makePattern    = regexp.MustCompile(`(?m)^\s*func\s+Make\s*\([^)]*ClientEnd`)
	servicePattern = regexp.MustCompile(`(?m)^\s*func\s+StartKVServer\s*\([^)]*ClientEnd[^)]*Persister`)
)

// findSolutions returns those in a folder, or else in the nearest folder above it that is in the same repository.
// The least deeply nested comes first.
func findSolutions(given string) ([]string, error) {
	folder, err := filepath.Abs(given)
	if err == nil {
		folder, err = filepath.EvalSymlinks(folder)
	}
	if err != nil {
		return nil, fmt.Errorf("%s cannot be read: %v. Name the folder of your lab repository.", given, errors.Unwrap(err))
	}
	if !isFolder(folder) {
		folder = filepath.Dir(folder)
	}
	for top := repositoryOf(folder); ; folder = filepath.Dir(folder) {
		if found := packagesIn(folder, makePattern, "raft", "raft1"); len(found) > 0 {
			return found, nil
		}
		if folder == top {
			return nil, fmt.Errorf("No Raft lab was found in %s. Expected a package such as src/raft or src/raft1 with "+
				"func Make(peers []*labrpc.ClientEnd, …). Run this in your lab repository, or name its folder.", top)
		}
	}
}

// findService returns the folder of the key/value lab beside a Raft; empty if there is none.
func findService(raft string) string {
	for _, folder := range packagesIn(filepath.Dir(raft), servicePattern, "kvraft", "kvraft1") {
		// The lab of the single server has a StartKVServer too.
		if !strings.HasPrefix(filepath.Base(folder), "kvsrv") && folder != raft {
			return folder
		}
	}
	return ""
}

func repositoryOf(start string) string {
	for folder := start; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		for _, mark := range []string{".git", "labrpc", "src/labrpc"} {
			if _, err := os.Stat(filepath.Join(folder, mark)); err == nil {
				return folder
			}
		}
	}
	return start
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// packagesIn returns the folders with a file that matches. Of those at one depth, the last usual name comes first.
func packagesIn(root string, pattern *regexp.Regexp, usualNames ...string) (found []string) {
	depth := func(path string) int { return strings.Count(path[len(root):], string(filepath.Separator)) }
	folders := 0
	filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch name := filepath.Base(path); {
		case err != nil || path == root:
		case entry.IsDir():
			if folders++; name[0] == '.' || name == "node_modules" || name == "vendor" || depth(path) > depthMax || folders > foldersMax {
				return fs.SkipDir
			}
		case isSource(path) && !slices.Contains(found, filepath.Dir(path)):
			if text, _ := os.ReadFile(path); pattern.Match(text) {
				found = append(found, filepath.Dir(path))
			}
		}
		return nil
	})
	rank := func(path string) int {
		return 4*depth(path) - slices.Index(usualNames, filepath.Base(path))
	}
	slices.SortStableFunc(found, func(a, b string) int { return rank(a) - rank(b) })
	return found
}

func isSource(path string) bool {
	if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
		return false
	}
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
