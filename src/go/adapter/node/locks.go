//go:build go1.24

package node

// Remembers where each lock was last taken.

import (
	"reflect"
	"sync"
	"unsafe"
)

// lockState is that of one of the expressions that the student's code locks.
type lockState struct {
	// address is that of the mutex which it last stood for; 0 if that is unknown.
	address uintptr
	// takenAt is empty if the place does not tell who has the lock.
	takenAt string
	// isAmbiguous is set if it may stand for several mutexes, as with one for each peer.
	isAmbiguous bool
}

// holder is the place at which the lock's holder has taken it, if that is known.
func (l lockState) holder() string {
	if l.isAmbiguous {
		return ""
	}
	return l.takenAt
}

var locks = make([]lockState, len(lockPlaces))

// Locked follows Lock. After RLock the place is empty, since an earlier reader may be the one that stays.
func Locked(lock int, receiver any, place string) {
	address := mutexAddress(receiver)
	was := locks[lock]
	isOther := was.address != 0 && was.address != address
	isCopy := reflect.ValueOf(receiver).Kind() != reflect.Pointer
	locks[lock] = lockState{address, place, was.isAmbiguous || isOther || isCopy}
	// Other expressions, such as cond.L, may stand for the same mutex.
	for i := range locks {
		if address != 0 && locks[i].address == address {
			locks[i].takenAt = place
		}
	}
}

// Relocked follows any Wait. That of a sync.Cond has taken its lock again. The receiver is nil if it is unknown.
func Relocked(receiver any, place string) {
	var address uintptr
	if cond := embedded(reflect.ValueOf(receiver), reflect.TypeFor[sync.Cond]()); cond.IsValid() {
		address = mutexAddressIn(member(cond, "l"))
	} else if receiver != nil {
		return
	}
	for i := range locks {
		if address == 0 || locks[i].address == 0 {
			locks[i].takenAt = ""
		} else if locks[i].address == address {
			locks[i].takenAt = place
		}
	}
}

// mutexAddress spares the usual case the reflection.
func mutexAddress(receiver any) uintptr {
	if mutex, ok := receiver.(*sync.Mutex); ok {
		return uintptr(unsafe.Pointer(mutex))
	}
	return mutexAddressIn(reflect.ValueOf(receiver))
}

func mutexAddressIn(v reflect.Value) uintptr {
	for _, t := range [...]reflect.Type{reflect.TypeFor[sync.RWMutex](), reflect.TypeFor[sync.Mutex]()} {
		if mutex := embedded(v, t); mutex.CanAddr() {
			return mutex.UnsafeAddr()
		}
	}
	return 0
}

// embedded is the struct of a type that a value is, points to or embeds. It is invalid if there is none.
func embedded(v reflect.Value, t reflect.Type) reflect.Value {
	if v = indirect(v); v.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	if v.Type() == t {
		return v
	}
	all := shapeOf(v.Type()).fields
	for i := range all {
		if all[i].Anonymous && pointee(all[i].Type) == t {
			return indirect(v.Field(i))
		}
	}
	return reflect.Value{}
}
