//go:build go1.24

package node

// ../prepare replaces this file with what it has found in the student's code.

// hasService says whether the nodes are those of the key/value lab. It is a constant so that Raft alone links less.
const hasService = false

var (
	// fieldNames are the names that Wrote gets by their index.
	fieldNames []string
	// helpers has the names of the functions whose lines are given with their callers.
	helpers map[string]bool
	// ownFiles are the student's, by their paths in stack traces.
	ownFiles map[string]ownFile
	// lockPlaces has the places at which each lock is taken. Locked gets its index.
	lockPlaces [][]string
	// checksOff are the ids of the properties that are left out.
	checksOff []string
)
