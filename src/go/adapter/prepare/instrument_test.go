package main

import (
	"go/parser"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestEachLineKeepsItsNumberAndGetsItsHooks(t *testing.T) {
	lines := [][2]string{
		{"package p", ""},
		{"func (r *R) Handle(args *A, reply *B) {", ""},
		{"r.mu.Lock()", "Stall Locked"},
		{"r.cond.Wait()", "Relocked"},
		{"copy(r.log[1:], args.Log)", "Wrote"},
		{"(*r.out) <- 1", "Sending Sent"},
		{"defer func() { return }()", ""},
		{"reply.Done = true", "WroteReply Wrote"},
		{"return }", "Replying"},
		{"func (r *R) other(a, b int) { return }", ""},
	}
	text := ""
	for _, line := range lines {
		text += line[0] + "\n"
	}
	name := filepath.Join(t.TempDir(), "a.go")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := parse(name)
	if err != nil {
		t.Fatal(err)
	}
	edited := string(file.instrumented(&survey{}, false))
	if _, err := parser.ParseFile(positions, name, edited, 0); err != nil {
		t.Fatal(err)
	}
	hook := regexp.MustCompile(hooks + `\.\w+`)
	for i, line := range strings.Split(strings.TrimSpace(edited), "\n") {
		if got := strings.ReplaceAll(strings.Join(hook.FindAllString(line, -1), " "), hooks+".", ""); got != lines[i][1] {
			t.Errorf("%s has the hooks %q, want %q", line, got, lines[i][1])
		}
	}
}
