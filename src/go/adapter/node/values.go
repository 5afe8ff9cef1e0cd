//go:build go1.24

package node

// Reads the student's values by reflection, and writes them as text. None of the student's code is called for that.

import (
	"cmp"
	"encoding"
	"encoding/gob"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	shownItemsMax = 12
	shownDepthMax = 5
	// Of a map with more items, only the last are shown: its keys are usually terms or indices.
	shownLastPairs = 3
)

type shape struct {
	fields []reflect.StructField
	// keys are the normalised names of the fields.
	keys          []string
	encodesItself bool
	// atomic is the index of the value in a type of sync/atomic, or else -1.
	atomic int
}

// shapes are keyed by the address of the type, which is much faster to hash than an interface.
var shapes = map[uintptr]*shape{}

func shapeOf(t reflect.Type) *shape {
	s := shapes[*typeAddress(&t)]
	if s == nil {
		s = &shape{atomic: -1}
		for i := range t.NumField() {
			s.fields, s.keys = append(s.fields, t.Field(i)), append(s.keys, normalised(t.Field(i).Name))
		}
		switch reflect.New(t).Interface().(type) {
		case gob.GobEncoder, encoding.BinaryMarshaler:
			s.encodesItself = true
		}
		if t.PkgPath() == "sync/atomic" {
			s.atomic = slices.Index(s.keys, "v")
		}
		shapes[*typeAddress(&t)] = s
	}
	return s
}

func normalised(name string) string {
	return strings.ReplaceAll(strings.ToLower(strings.ReplaceAll(name, "_", "")), "idx", "index")
}

func pointee(t reflect.Type) reflect.Type {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// indirect follows pointers and interfaces. The result is invalid if one is nil.
func indirect(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

func isBytes(v reflect.Value) bool {
	return v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8
}

// member is the field of a struct that has one of these normalised names. It may be in an embedded struct.
func member(v reflect.Value, keys ...string) reflect.Value {
	if v = indirect(v); v.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	s := shapeOf(v.Type())
	for i, key := range s.keys {
		if slices.Contains(keys, key) {
			return v.Field(i)
		}
	}
	for i := range s.fields {
		// A pointer could lead back to this struct.
		if s.fields[i].Anonymous && v.Field(i).Kind() == reflect.Struct {
			if found := member(v.Field(i), keys...); found.IsValid() {
				return found
			}
		}
	}
	return reflect.Value{}
}

// number reads any integer or boolean. It is -1 for anything else.
func number(v reflect.Value) (n int, ok bool) {
	switch v = indirect(v); {
	case v.CanInt():
		return int(v.Int()), true
	case v.CanUint():
		return int(v.Uint()), true
	case v.Kind() == reflect.Bool && v.Bool():
		return 1, true
	case v.Kind() == reflect.Bool:
		return 0, true
	case v.Kind() == reflect.Struct && shapeOf(v.Type()).atomic >= 0:
		return number(v.Field(shapeOf(v.Type()).atomic))
	}
	return -1, false
}

func numberIn(v reflect.Value, keys ...string) int {
	n, _ := number(member(v, keys...))
	return n
}

func text(v reflect.Value) string {
	return string(appendText(nil, v, 0))
}

var durationType = reflect.TypeFor[time.Duration]()

func appendText(out []byte, v reflect.Value, depth int) []byte {
	switch v = indirect(v); {
	case v.Kind() == reflect.Int64 && v.Type() == durationType:
		return append(out, time.Duration(v.Int()).String()...)
	case v.CanInt():
		return strconv.AppendInt(out, v.Int(), 10)
	case v.Kind() == reflect.Bool:
		return strconv.AppendBool(out, v.Bool())
	case v.Kind() == reflect.String:
		return append(out, v.String()...)
	case !v.IsValid():
		return append(out, "nil"...)
	case v.CanUint():
		return strconv.AppendUint(out, v.Uint(), 10)
	case v.CanFloat():
		return strconv.AppendFloat(out, v.Float(), 'g', 6, 64)
	case isBytes(v):
		return append(strconv.AppendInt(out, int64(v.Len()), 10), " bytes"...)
	case depth == shownDepthMax:
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Array:
		return append(appendItems(append(out, '['), v.Len(), v.Index, depth), ']')
	case v.Kind() == reflect.Struct && shapeOf(v.Type()).atomic >= 0:
		return appendText(out, v.Field(shapeOf(v.Type()).atomic), depth+1)
	case v.Kind() == reflect.Struct && isOwn(v.Type()) && v.Type() != pointee(reflect.TypeOf(solution.Server)):
		return append(appendItems(append(out, '{'), v.NumField(), v.Field, depth), '}')
	case v.Kind() == reflect.Map:
		var pairs []string
		for entry := v.MapRange(); entry.Next(); {
			key := append(appendText(nil, entry.Key(), depth+1), ':')
			pairs = append(pairs, string(appendText(key, entry.Value(), depth+1)))
		}
		// Shorter keys come first, which puts numbers in order.
		slices.SortFunc(pairs, func(a, b string) int {
			return cmp.Or(strings.IndexByte(a, ':')-strings.IndexByte(b, ':'), strings.Compare(a, b))
		})
		if earlier := len(pairs) - shownLastPairs; len(pairs) > shownItemsMax {
			pairs = append([]string{strconv.Itoa(earlier) + " more, then"}, pairs[earlier:]...)
		}
		return appendText(out, reflect.ValueOf(pairs), depth)
	}
	return append(out, "…"...)
}

func appendItems(out []byte, count int, item func(int) reflect.Value, depth int) []byte {
	for i := range min(count, shownItemsMax) {
		if i > 0 {
			out = append(out, ' ')
		}
		out = appendText(out, item(i), depth+1)
	}
	if count > shownItemsMax {
		out = append(out, " and "+strconv.Itoa(count-shownItemsMax)+" more"...)
	}
	return out
}

// isOwn reports whether a struct is the student's, and not a library's.
func isOwn(t reflect.Type) bool {
	return t.PkgPath() == "" || strings.HasPrefix(t.PkgPath(), modulePrefix)
}

var messageText []byte

// describeMessage writes the fields that are sent, with their names.
func describeMessage(v reflect.Value) string {
	if !v.IsValid() {
		return ""
	}
	if v = indirect(v); v.Kind() != reflect.Struct {
		return text(v)
	}
	out, fields := messageText[:0], shapeOf(v.Type()).fields
	for i := range fields {
		if fields[i].PkgPath == "" {
			out = append(appendText(append(append(out, fields[i].Name...), ": "...), v.Field(i), 1), ", "...)
		}
	}
	messageText = out
	return string(out[:max(0, len(out)-2)])
}
