//go:build wasip1 && go1.24

package node

// Encodes the arguments and replies of calls. A fresh gob decoder takes several times as long as a whole step, so
// plain values have a short cut with gob's semantics: only exported fields travel, and a field that is zero does not
// overwrite the receiver's. Everything else goes through gob.

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"reflect"
)

const (
	plainFormat = iota
	gobFormat
)

// encode appends a value. fits says whether the receiver decodes it into the same type.
func encode(out []byte, value reflect.Value, fits bool) []byte {
	if w := (writer{append(out, plainFormat)}); fits && w.write(indirect(value)) {
		return w.data
	}
	buffer := bytes.NewBuffer(append(out, gobFormat))
	if err := gob.NewEncoder(buffer).EncodeValue(value); err != nil {
		warn("a " + pointee(value.Type()).String() + " cannot be sent, and arrives empty: " + err.Error())
		return append(out, gobFormat)
	}
	return buffer.Bytes()
}

func decode(data []byte, pointer reflect.Value) {
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		refuse("the reply of the Call at " + callers() + " is no pointer to a value. Pass &reply")
	}
	for pointer.Elem().Kind() == reflect.Pointer {
		if pointer = pointer.Elem(); pointer.IsNil() {
			pointer.Set(reflect.New(pointer.Type().Elem()))
		}
	}
	if data[0] == plainFormat {
		(&reader{data[1:]}).read(pointer.Elem())
	} else if err := gob.NewDecoder(bytes.NewReader(data[1:])).DecodeValue(pointer); err != nil && len(data) > 1 {
		warn("a " + pointer.Type().Elem().String() + " cannot be decoded: " + err.Error())
	}
}

type writer struct{ data []byte }

func (w *writer) number(n int) {
	w.data = binary.AppendVarint(w.data, int64(n))
}

// write reports whether the value is plain.
func (w *writer) write(v reflect.Value) bool {
	switch kind := v.Kind(); {
	case kind >= reflect.Bool && kind <= reflect.Uint64:
		n, _ := number(v)
		w.number(n)
	case kind == reflect.String:
		w.number(v.Len())
		w.data = append(w.data, v.String()...)
	case isBytes(v):
		w.number(v.Len())
		w.data = append(w.data, v.Bytes()...)
	case kind == reflect.Slice:
		w.number(v.Len())
		for i := range v.Len() {
			if !w.write(reflect.Indirect(v.Index(i))) {
				return false
			}
		}
	case kind == reflect.Interface:
		command, _ := v.Interface().(int)
		w.number(command)
		return command != 0 || v.IsNil()
	case kind == reflect.Struct:
		shape := shapeOf(v.Type())
		if shape.encodesItself {
			return false
		}
		for i, f := range shape.fields {
			if !f.IsExported() {
				warn("the field " + f.Name + " of " + v.Type().Name() + " is not sent: its name starts in lower case")
			} else if !w.write(v.Field(i)) {
				return false
			}
		}
	default:
		return false
	}
	return true
}

type reader struct{ data []byte }

func (r *reader) take(size int) (taken []byte) {
	taken, r.data = r.data[:size:size], r.data[size:]
	return taken
}

func (r *reader) read(v reflect.Value) {
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(v.Type().Elem()))
		v = v.Elem()
	}
	if v.Kind() == reflect.Struct {
		fields := shapeOf(v.Type()).fields
		for i := range fields {
			if fields[i].PkgPath == "" {
				r.read(v.Field(i))
			}
		}
		return
	}
	n, size := binary.Varint(r.data)
	r.take(size)
	switch {
	case n == 0:
	case v.CanInt():
		v.SetInt(n)
	case v.CanUint():
		v.SetUint(uint64(n))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString(string(r.take(int(n))))
	case v.Kind() == reflect.Interface:
		v.Set(reflect.ValueOf(int(n)))
	case isBytes(v):
		v.SetBytes(r.take(int(n)))
	default:
		v.Set(reflect.MakeSlice(v.Type(), int(n), int(n)))
		for i := range int(n) {
			r.read(v.Index(i))
		}
	}
}
