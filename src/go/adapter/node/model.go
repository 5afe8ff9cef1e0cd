//go:build go1.24

package node

// The requests of the key/value lab, and the sequential store against which the lab checks their answers.

import (
	"encoding/json"
	"errors"
	"strconv"
	"strings"
)

type operation struct {
	verb, key, value string
	version, count   int
}

// item is what the model holds for a key. Without versions, Version stays 0.
type item struct {
	Value   string
	Version int
}

func serviceRequests() []object {
	get := object{"line": "get {key}", "title": "Get", "example": "get x", "help": "Calls the clerk's Get."}
	fill := object{"line": "fill {count}", "title": "Fill", "example": "fill 20", "help": "Calls Put this often, on a key of the clerk's own."}
	if service.HasVersions {
		return []object{get, fill,
			{"line": "put {key}={value} version {version}", "title": "Put", "example": "put x=a1 version 0", "help": "Calls the clerk's Put."},
		}
	}
	return []object{get, fill,
		{"line": "put {key}={value}", "title": "Put", "example": "put x=a1", "help": "Calls the clerk's Put."},
		{"line": "append {key}+={value}", "title": "Append", "example": "append x+=a1", "help": "Calls the clerk's Append."},
	}
}

// readOperation reads a request that has one of these forms.
func readOperation(request string) (o operation, err error) {
	words := strings.Fields(request)
	switch o.verb = words[0]; o.verb {
	case "fill":
		if o.count, err = strconv.Atoi(words[1]); err != nil || o.count < 1 || o.count > fillsMax {
			return o, errors.New("expected a count from 1 to " + strconv.Itoa(fillsMax))
		}
	case "append":
		o.key, o.value, _ = strings.Cut(words[1], "+=")
	default:
		o.key, o.value, _ = strings.Cut(words[1], "=")
	}
	if o.verb == "get" {
		o.key = words[1]
	}
	if len(words) == 4 {
		if o.version, err = strconv.Atoi(words[3]); err != nil || o.version < 0 {
			return o, errors.New("expected a whole number as the version")
		}
	}
	return o, nil
}

func (it item) answer() string {
	switch {
	case it == item{}:
		return "nothing"
	case service.HasVersions:
		return it.Value + " version " + strconv.Itoa(it.Version)
	}
	return it.Value
}

// applyToModel answers the lab's request apply.
func applyToModel(state json.RawMessage, request string) object {
	store := map[string]item{}
	json.Unmarshal(state, &store)
	o, err := readOperation(request)
	held, answer := store[o.key], "OK"
	switch {
	case err != nil || o.verb == "fill":
		return object{"state": store}
	case o.verb == "get":
		answer = held.answer()
	case o.verb == "append":
		store[o.key] = item{Value: held.Value + o.value}
	case !service.HasVersions:
		store[o.key] = item{Value: o.value}
	case o.version == held.Version:
		store[o.key] = item{o.value, held.Version + 1}
	case held.Version == 0:
		answer = "ErrNoKey"
	default:
		answer = "ErrVersion"
	}
	return object{"state": store, "answer": answer}
}
