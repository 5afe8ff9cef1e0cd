//go:build go1.24

package node

// Gives the commands of the student's service a short label, and a checksum by which servers can compare them.

import (
	"hash/fnv"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

const (
	readLabel, unknownLabel = "get", "op"
	// checksumMark separates the two.
	checksumMark   = "#"
	checksumDigits = 6
	writtenKeysMax = 4
)

// writtenKeys are some keys that commands have written. The store is found by them.
var writtenKeys = []string{"x"}

// operationText is the same for a command and its copy at another server, which has only what gob sends.
func operationText(command reflect.Value) string {
	sum := fnv.New64a()
	sum.Write(appendSent(nil, command, 0))
	digits := strconv.FormatUint(sum.Sum64()|1<<63, 36)
	return operationLabel(command) + checksumMark + digits[len(digits)-checksumDigits:]
}

// appendSent writes the exported values that are not zero.
func appendSent(out []byte, v reflect.Value, depth int) []byte {
	part := func(name string, value reflect.Value) {
		if sent := appendSent(nil, value, depth+1); len(sent) > 0 {
			out = append(append(append(out, name+"("...), sent...), ')')
		}
	}
	switch v = indirect(v); {
	case !v.IsValid() || v.IsZero() || depth > 2*shownDepthMax || v.Kind() == reflect.Chan || v.Kind() == reflect.Func:
	case v.Kind() == reflect.Struct:
		for i, f := range shapeOf(v.Type()).fields {
			if f.PkgPath == "" {
				part(f.Name, v.Field(i))
			}
		}
	case isBytes(v):
		out = append(out, v.Bytes()...)
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Array:
		for i := range v.Len() {
			part(strconv.Itoa(i), v.Index(i))
		}
	case v.Kind() == reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(text(a), text(b)) })
		for _, key := range keys {
			part(text(key), v.MapIndex(key))
		}
	default:
		out = appendText(out, v, 0)
	}
	return out
}

// operationLabel is the value that a command or the arguments of a call write.
func operationLabel(v reflect.Value) string {
	key, value := findString(v, 0, "key", "k"), findString(v, 0, "value", "val", "v")
	switch {
	case value != "":
		if len(writtenKeys) < writtenKeysMax && !slices.Contains(writtenKeys, key) && !strings.HasPrefix(key, fillerKey) {
			writtenKeys = append(writtenKeys, key)
		}
		return oneWord(value)
	case key != "":
		return readLabel
	}
	return unknownLabel
}

// findString is the first field with one of these names that is not empty, at any depth.
func findString(v reflect.Value, depth int, names ...string) string {
	if v = indirect(v); v.Kind() != reflect.Struct || depth == shownDepthMax {
		return ""
	}
	for i, key := range shapeOf(v.Type()).keys {
		found := ""
		if field := indirect(v.Field(i)); field.Kind() != reflect.String {
			found = findString(field, depth+1, names...)
		} else if slices.Contains(names, key) {
			found = field.String()
		}
		if found != "" {
			return found
		}
	}
	return ""
}

// label is a command as notes and tables show it.
func label(command string) string {
	if !hasService {
		return command
	}
	shown, _, _ := strings.Cut(command, checksumMark)
	return shown
}
