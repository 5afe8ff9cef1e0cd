//go:build go1.24

package node

// Encodes the arguments and replies of calls. A fresh gob decoder takes several times as long as a whole step, so
// plain values have a short cut with gob's semantics: only exported fields travel, and a field that is zero does not
// overwrite the receiver's. Everything else goes through gob.

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// The first byte of an encoded value.
const (
	plainFormat = iota
	gobFormat
	// failedFormat is followed by the error.
	failedFormat
)

// What an interface holds.
const (
	nilTag = iota
	intTag
	typedTag
)

// keptByGob says for each type that was in an interface whether gob delivers it as that type.
var keptByGob = map[reflect.Type]bool{}

// encode starts a message with the id of its call. fits says whether the receiver decodes it into the same type.
func encode(id uint64, value reflect.Value, fits bool) ([]byte, error) {
	out := binary.AppendUvarint(make([]byte, 0, 64), id)
	if w := (writer{append(out, plainFormat)}); fits && w.write(indirect(value)) {
		return w.data, nil
	}
	buffer := bytes.NewBuffer(append(out, gobFormat))
	err := errors.New("it is nil")
	if indirect(value).IsValid() {
		err = gob.NewEncoder(buffer).EncodeValue(value)
	}
	if err != nil {
		refuseIfUnregistered(err)
		return append(append(out, failedFormat), err.Error()...), err
	}
	return buffer.Bytes(), nil
}

// In the course, a clerk can rely on what StartKVServer has registered with gob, as they share a process.
func refuseIfUnregistered(err error) {
	if isClerk && strings.Contains(err.Error(), "not registered") {
		refuse("a clerk has only the types that its own code registers (" + err.Error() + "). Call labgob.Register in MakeClerk too")
	}
}

// warnIfUsed is labgob's warning: a field that is zero in a reply does not overwrite the value from before.
func warnIfUsed(reply reflect.Value) {
	if reply = indirect(reply); reply.Kind() != reflect.Struct || reply.IsZero() {
		return
	}
	for i, f := range shapeOf(reply.Type()).fields {
		if field := reply.Field(i); f.PkgPath == "" && !field.IsZero() && (isScalar(f.Type) || field.Kind() == reflect.String) {
			warn("the Call at " + caller() + " decodes into a reply whose " + f.Name + " is already set. " +
				"It stays so if the server sends zero: use a new reply for each call")
			return
		}
	}
}

// decode leaves the value as it is if the data could not be encoded.
func decode(data []byte, pointer reflect.Value) error {
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		refuse("the reply of the Call at " + callers() + " is no pointer to a value. Pass &reply")
	}
	for pointer.Elem().Kind() == reflect.Pointer {
		if pointer = pointer.Elem(); pointer.IsNil() {
			pointer.Set(reflect.New(pointer.Type().Elem()))
		}
	}
	switch data[0] {
	case plainFormat:
		(&reader{data[1:]}).read(pointer.Elem())
	case gobFormat:
		if err := gob.NewDecoder(bytes.NewReader(data[1:])).DecodeValue(pointer); err != nil {
			refuseIfUnregistered(err)
			return err
		}
	}
	return nil
}

func isKeptByGob(value reflect.Value) bool {
	isKept, isKnown := keptByGob[value.Type()]
	if !isKnown {
		var sent, received struct{ Value any }
		var data bytes.Buffer
		sent.Value = value.Interface()
		isKept = isClerk || gob.NewEncoder(&data).Encode(sent) == nil && gob.NewDecoder(&data).Decode(&received) == nil &&
			reflect.TypeOf(received.Value) == value.Type()
		keptByGob[value.Type()] = isKept
	}
	return isKept
}

// typeAddress is the word of a reflect.Type that points to its description. All nodes run one module, and so agree on it.
func typeAddress(t *reflect.Type) *uintptr {
	return &(*[2]uintptr)(unsafe.Pointer(t))[1]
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
		return w.writeDynamic(v.Elem())
	case kind == reflect.Struct:
		shape := shapeOf(v.Type())
		if shape.encodesItself || len(shape.fields) > 0 && !slices.ContainsFunc(shape.fields, reflect.StructField.IsExported) {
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

func (w *writer) writeDynamic(v reflect.Value) bool {
	if !v.IsValid() {
		w.number(nilTag)
		return true
	}
	t := v.Type()
	if t == reflect.TypeFor[int]() {
		w.number(intTag)
		return w.write(v)
	}
	w.number(typedTag)
	w.number(int(*typeAddress(&t)))
	return w.write(reflect.Indirect(v)) && isKeptByGob(v)
}

type reader struct{ data []byte }

func (r *reader) take(size int) (taken []byte) {
	taken, r.data = r.data[:size:size], r.data[size:]
	return taken
}

func (r *reader) number() int64 {
	n, size := binary.Varint(r.data)
	r.take(size)
	return n
}

func (r *reader) readDynamic(tag int64) reflect.Value {
	if tag == intTag {
		return reflect.ValueOf(int(r.number()))
	}
	t := reflect.TypeFor[int]()
	*typeAddress(&t) = uintptr(r.number())
	v := reflect.New(t).Elem()
	r.read(v)
	return v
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
	switch n := r.number(); {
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
		v.Set(r.readDynamic(n))
	case isBytes(v):
		v.SetBytes(r.take(int(n)))
	default:
		v.Set(reflect.MakeSlice(v.Type(), int(n), int(n)))
		for i := range int(n) {
			r.read(v.Index(i))
		}
	}
}
