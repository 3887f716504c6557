package graphstore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"graticule/graph"
	"graticule/replication"
)

// tableMax is how large a file of records gets, in bytes, before the next one begins.
const tableMax = 64 << 20

// lastLevel is where Pebble keeps files that nothing lies below.
const lastLevel = 6

// Builder writes the first state of a database: sorted files of records, without a
// log, transactions or the graph in memory. One goroutine uses it.
type Builder struct {
	store   *Store
	options *pebble.Options
	st      *state // tokens and ids alone
	dir     string // for files that are not yet in the store
	tables  [2]table
	files   []string
	value   []byte
	packs   bool
}

// table is a file of records of nodes, or of relationships, by ascending id.
type table struct {
	prefix byte
	out    *sstable.Writer
	size   int
	key    []byte
}

// NewBuilder begins a store in dir, which must not exist.
func NewBuilder(dir string) (*Builder, error) {
	b := &Builder{store: &Store{cfg: Config{Dir: dir}.withDefaults()}, st: newState(), dir: dir + ".tables", tables: [2]table{{prefix: prefixNode}, {prefix: prefixRel}}}
	b.options = b.store.options()
	b.options.ErrorIfExists = true
	b.options.EnsureDefaults()
	var err error
	if b.store.db, err = pebble.Open(dir, b.options); err != nil {
		return nil, fmt.Errorf("make store: %w", err)
	}
	if err := errors.Join(b.store.checkFormat(), os.MkdirAll(b.dir, 0o700)); err != nil {
		return nil, errors.Join(fmt.Errorf("make store: %w", err), b.store.db.Close())
	}
	return b, nil
}

// Label, Type and Key give the id of a name, a new one when it is met for the first time.
func (b *Builder) Label(name string) graph.LabelID { return graph.LabelID(b.token(labelToken, name)) }
func (b *Builder) Type(name string) graph.TypeID   { return graph.TypeID(b.token(typeToken, name)) }
func (b *Builder) Key(name string) graph.KeyID     { return graph.KeyID(b.token(keyToken, name)) }

func (b *Builder) token(kind tokenKind, name string) uint32 {
	id, _ := b.st.tokens[kind].ensure(name)
	return id
}

// Node adds a node; it sorts labels and props, and null is no property. A key that has two values is a
// *DuplicateKeyError, here and in Relationship, and nothing is added.
func (b *Builder) Node(labels []graph.LabelID, props []graph.Property) (graph.NodeID, error) {
	props, err := b.sorted(props)
	if err != nil {
		return 0, err
	}
	slices.Sort(labels)
	id := b.st.nextNode
	b.st.nextNode++
	b.record(appendNodeHead(append(b.value[:0], recordVersion), slices.Compact(labels)), props)
	return graph.NodeID(id), b.put(0, id)
}

// Relationship adds a relationship between nodes that were added before.
func (b *Builder) Relationship(t graph.TypeID, start, end graph.NodeID, props []graph.Property) error {
	props, err := b.sorted(props)
	if err != nil {
		return err
	}
	id := b.st.nextRel
	b.st.nextRel++
	b.record(appendRelHead(append(b.value[:0], recordVersion), t, start, end), props)
	return b.put(1, id)
}

// PackFloats has lists and vectors of floats stored packed. A store that gets any then needs format level 4.
func (b *Builder) PackFloats() { b.packs = true }

func (b *Builder) record(head []byte, props []graph.Property) {
	var packed bool
	if b.value, packed = appendPackedProps(head, props, b.packs); packed {
		b.st.raiseFormat(packedStoreVersion)
	}
}

func (b *Builder) sorted(props []graph.Property) ([]graph.Property, error) {
	slices.SortFunc(props, func(a, b graph.Property) int { return int(a.Key) - int(b.Key) })
	props = slices.DeleteFunc(props, func(p graph.Property) bool { return p.Value.IsNull() })
	for i := 1; i < len(props); i++ {
		if props[i].Key == props[i-1].Key {
			return nil, &DuplicateKeyError{Key: b.st.tokens[keyToken].name(uint32(props[i].Key))}
		}
	}
	return props, nil
}

// put writes b.value as the record of an id.
func (b *Builder) put(kind int, id uint64) error {
	t := &b.tables[kind]
	if t.out == nil {
		name := filepath.Join(b.dir, fmt.Sprintf("%06d.sst", len(b.files)))
		f, err := vfs.Default.Create(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			return fmt.Errorf("write records: %w", err)
		}
		t.out = sstable.NewWriter(objstorageprovider.NewFileWritable(f), b.options.MakeWriterOptions(lastLevel, b.store.db.TableFormat()))
		t.size = 0
		b.files = append(b.files, name)
	}
	t.key = binary.BigEndian.AppendUint64(append(t.key[:0], t.prefix), id)
	if err := t.out.Set(t.key, b.value); err != nil {
		return fmt.Errorf("write records: %w", err)
	}
	if t.size += len(t.key) + len(b.value); t.size > tableMax {
		return t.close()
	}
	return nil
}

func (t *table) close() error {
	if t.out == nil {
		return nil
	}
	err := t.out.Close()
	t.out = nil
	if err != nil {
		return fmt.Errorf("write records: %w", err)
	}
	return nil
}

// Close ends the store: what was added is in it, at replication.Founding.
func (b *Builder) Close() error {
	err := errors.Join(b.tables[0].close(), b.tables[1].close())
	if err == nil && len(b.files) > 0 {
		err = b.store.db.Ingest(context.Background(), b.files)
	}
	if err == nil {
		err = b.finish()
	}
	return errors.Join(err, b.store.db.Close(), os.RemoveAll(b.dir))
}

func (b *Builder) finish() error {
	b.st.position, b.st.time = replication.Founding(0), time.Now().UnixNano()
	batch := b.store.db.NewBatch()
	errs := []error{batch.Set([]byte{prefixMeta}, b.st.appendMeta(nil), nil)}
	if b.st.format > 0 {
		errs = append(errs, batch.Set([]byte{prefixFormat}, []byte{b.st.format}, nil))
	}
	for kind := range b.st.tokens {
		for id, name := range b.st.tokens[kind].all() {
			key := binary.BigEndian.AppendUint32([]byte{prefixToken, byte(kind)}, uint32(id))
			errs = append(errs, batch.Set(key, []byte(name), nil))
		}
	}
	if err := errors.Join(append(errs, batch.Commit(pebble.Sync), b.store.db.Flush())...); err != nil {
		return fmt.Errorf("end store: %w", err)
	}
	return nil
}
