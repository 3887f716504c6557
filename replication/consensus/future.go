package consensus

import (
	"reflect"

	"github.com/hashicorp/raft"
)

// answerOf waits for a future, or for stop. Only one goroutine may wait for a future.
//
// The library never answers the futures that stand in its queues when it shuts down. They have an exported field for
// that case, ShutdownCh, but their types are unexported and it sets the field for few of them.
func answerOf(f raft.Future, stop chan struct{}) error {
	if field := shutdownField(f); field.CanSet() && field.IsNil() {
		field.Set(reflect.ValueOf(stop))
	}
	return f.Error()
}

// shutdownField returns the zero Value for a future that has its answer from the start.
func shutdownField(f raft.Future) reflect.Value {
	for v := reflect.Indirect(reflect.ValueOf(f)); v.Kind() == reflect.Struct && v.NumField() > 0; v = v.Field(0) {
		if v.Type().Name() == "deferError" {
			return v.FieldByName("ShutdownCh")
		}
	}
	return reflect.Value{}
}
