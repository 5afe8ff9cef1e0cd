//go:build wasip1 && go1.24

package node

// What only the lab's wasm host provides. The other files compile for any system, so that plain tests can call them.

import (
	"os"
	"runtime/debug"
)

const (
	idleDescriptor = 3
	stackBytesMax  = 4 << 20
)

var printed [128 << 10]byte

//go:wasmimport lab output
func setOutput(buffer *byte, size uint32)

func init() {
	idle = os.NewFile(idleDescriptor, "idle")
	startingStackSize = stackBytesMin
	setOutput(&printed[0], uint32(len(printed)))
	debug.SetGCPercent(-1)
	debug.SetMaxStack(stackBytesMax)
}
