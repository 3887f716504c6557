package consensus

import (
	"reflect"
	"sync"

	"github.com/hashicorp/raft"
)

// answerOf waits for a future, or for stop. Only one goroutine may wait for a future.
//
// The library never answers the futures that stand in its queues when it shuts down. They have an exported field for
// that case, ShutdownCh, but their types are unexported and it sets the field for few of them.
func answerOf(f raft.Future, stop chan struct{}) error {
	if v := reflect.ValueOf(f); v.Kind() == reflect.Pointer {
		if index := shutdownIndex(v.Type().Elem()); index != nil {
			if field := v.Elem().FieldByIndex(index); field.CanSet() && field.IsNil() {
				field.Set(reflect.ValueOf(stop))
			}
		}
	}
	return f.Error()
}

// shutdownIndexes spares each proposal the search by name.
var shutdownIndexes sync.Map

// shutdownIndex returns nil for a type of future without the field.
func shutdownIndex(t reflect.Type) []int {
	index, known := shutdownIndexes.Load(t)
	if !known {
		field, _ := t.FieldByName("ShutdownCh")
		index = field.Index
		shutdownIndexes.Store(t, index)
	}
	return index.([]int)
}
