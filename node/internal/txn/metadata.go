package txn

import (
	"graticule/graph"
	"graticule/status"
)

// CheckMetadata refuses values that the keys with a meaning cannot have.
func CheckMetadata(metadata *graph.Map) error {
	if key := entryOf(metadata, IdempotencyKey); !key.IsNull() && (key.Kind() != graph.KindString || key.AsString() == "") {
		return status.New(status.ArgumentError, "22N01", "%s must be a string that is not empty.", IdempotencyKey)
	}
	_, _, err := MaxStaleness(metadata)
	return err
}

// ReplaceMetadata returns the metadata after tx.setMetaData. The keys with a meaning stay unless they are given again.
func ReplaceMetadata(old, given *graph.Map) (*graph.Map, error) {
	if err := CheckMetadata(given); err != nil {
		return nil, err
	}
	if bound := entryOf(given, stalenessKey); !bound.IsNull() && !graph.Equal(bound, entryOf(old, stalenessKey)).IsTrue() {
		return nil, status.New(status.ArgumentError, "22N04", "%s can only be given when a transaction begins.", stalenessKey)
	}
	out := graph.NewMap(given.Len())
	for i := range given.Len() {
		out.Put(given.At(i))
	}
	for _, name := range []string{IdempotencyKey, stalenessKey} {
		if v := entryOf(old, name); !v.IsNull() && entryOf(given, name).IsNull() {
			out.Put(name, v)
		}
	}
	return out, nil
}

func entryOf(metadata *graph.Map, name string) graph.Value {
	if metadata == nil {
		return graph.Null
	}
	v, _ := metadata.Get(name)
	return v
}

// MayCommitApart refuses work that commits apart from the transaction, if that has an idempotency key: the key covers
// one commit to one database. A key for each batch would be wrong, since a second run may put other rows into it.
func (s *Scope) MayCommitApart(work string) error {
	if s.Activity.MetadataText(IdempotencyKey) == "" {
		return nil
	}
	return status.New(status.ArgumentError, "22N04", "%s cannot be used with %s, because a key covers one commit to "+
		"one database. Send each part as a transaction with its own key, or leave the key out.", IdempotencyKey, work)
}

// Batches names for MayCommitApart what runs transactions of its own.
const Batches = "'CALL { ... } IN TRANSACTIONS' or a procedure that commits batches or starts a job"
