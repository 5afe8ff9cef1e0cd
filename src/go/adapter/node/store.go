//go:build go1.24

package node

// Finds the map that holds the service's keys, and says how it changes. No verdict rests on it.

import (
	"reflect"
	"slices"
	"strings"
)

const storeDepthMax = 4

var (
	serviceFields []*field
	// storePath has the indices of the fields that lead to the store, and storeName is the last one's name.
	storePath []int
	storeName string
	// shownStore has a word for each key, as in x=a1b2.
	shownStore []string
)

// findStore looks for a map that has a key which a command has written.
func findStore(v reflect.Value, path []int) bool {
	v = indirect(v)
	if v.Kind() == reflect.Map && v.Type().Key().Kind() == reflect.String && len(path) > 0 {
		for _, key := range writtenKeys {
			if item := v.MapIndex(reflect.ValueOf(key).Convert(v.Type().Key())); item.IsValid() && storedText(item) != "" {
				storePath = slices.Clone(path)
				return true
			}
		}
	}
	if v.Kind() != reflect.Struct || !isOwn(v.Type()) || v.Type() == pointee(reflect.TypeOf(solution.Server)) || len(path) == storeDepthMax {
		return false
	}
	for i, f := range shapeOf(v.Type()).fields {
		if findStore(v.Field(i), append(path, i)) {
			if storeName == "" {
				storeName = f.Name
			}
			return true
		}
	}
	return false
}

// storedText is a key's value, with its version if it has one. It is empty if the item holds no string.
func storedText(item reflect.Value) string {
	if item = indirect(item); item.Kind() == reflect.String {
		return item.String()
	}
	value := indirect(member(item, "value", "val", "v", "data"))
	if value.Kind() != reflect.String {
		return ""
	}
	if version := member(item, "version", "ver"); version.IsValid() {
		return value.String() + "@" + text(version)
	}
	return value.String()
}

func storeNow() (words []string) {
	if storePath == nil && !findStore(kvServer, nil) {
		return nil
	}
	v := kvServer
	for _, i := range storePath {
		if v = indirect(v); v.Kind() != reflect.Struct || i >= v.NumField() {
			return nil
		}
		v = v.Field(i)
	}
	if v = indirect(v); v.Kind() != reflect.Map {
		return nil
	}
	for entry := v.MapRange(); entry.Next(); {
		if key := entry.Key().String(); !strings.HasPrefix(key, fillerKey) {
			words = append(words, key+"="+storedText(entry.Value()))
		}
	}
	slices.Sort(words)
	return words
}

func narrateStore() {
	if !hasServiceRun {
		return
	}
	now := storeNow()
	for _, word := range now {
		if slices.Contains(shownStore, word) {
			continue
		}
		narrateApplied()
		key, _, _ := strings.Cut(word, "=")
		fact("Store").text("key", key).text("item", word).number("index", len(applied)).flag("is_loaded", loaded != "").at(servicePlace(storeName))
		if twice := repeatedValue(word); twice != "" && !slices.ContainsFunc(shownStore, func(old string) bool { return repeatedValue(old) == twice }) {
			suspect("stored_twice", "stores %s, which has %s twice%s", word, twice, bracketed(servicePlace(storeName)))
		} else if loaded != "" {
			note("Stores", "has %s from the snapshot", word)
		} else {
			note("Stores", "stores %s%s", word, bracketed(servicePlace(storeName)))
		}
	}
	shownStore = now
}

func repeatedValue(word string) string {
	_, value, _ := strings.Cut(word, "=")
	var parts []string
	for value != "" {
		// The lab's tester writes a letter for the clerk, and a number.
		end := 1 + len(value[1:]) - len(strings.TrimLeft(value[1:], "0123456789"))
		if end > 1 && slices.Contains(parts, value[:end]) {
			return value[:end]
		}
		parts, value = append(parts, value[:end]), value[end:]
	}
	return ""
}

// servicePlace is where the service last assigned a field with this name.
func servicePlace(name string) string {
	if i := slices.Index(fieldNames, name); i >= 0 {
		return writePlaces[i]
	}
	return ""
}
