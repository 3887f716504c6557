package catalog

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"graticule/replication"
)

// level1Fields lists what the first release decodes. It never grows.
var level1Fields = map[string]string{
	"Command": "register found createDatabase replaceExisting alterDatabase dropDatabase putUser createUser dropUser " +
		"renameUser all basis token setupRoles dropRole putRoles renameRole putUsers putAlias dropAliases place " +
		"changeServers dropServer setDefault allocation autoEnable",
	"Server": "id name region zone bolt http https cluster tags mode state version allowed denied named chosen",
	"Database": "id name incarnation primaries secondaries founders voters readers offline readOnly created started " +
		"stopped language seeder",
	"User":          "name id hash changeRequired suspended home roles",
	"Role":          "name immutable privileges",
	"Privilege":     "deny action resource graph segment immutable",
	"Alias":         "name target properties",
	"Found":         "cluster default",
	"Placement":     "database voters readers",
	"ServerChange":  "id name state options",
	"ServerOptions": "mode tags allowed denied",
	"Allocation":    "primaries secondaries",
}

func TestNewCommandFieldsDeclareTheirLevel(t *testing.T) {
	visited := map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map}, typ.Kind()) {
			typ = typ.Elem()
		}
		if typ.Kind() != reflect.Struct || visited[typ] {
			return
		}
		visited[typ] = true
		for _, field := range reflect.VisibleFields(typ) {
			name, option, _ := strings.Cut(field.Tag.Get("json"), ",")
			omitted := option == "omitzero" || option == "omitempty" && field.Type.Kind() != reflect.Struct
			switch {
			case !field.IsExported(), name == "raiseLevel":
			case slices.Contains(strings.Fields(level1Fields[typ.Name()]), name):
				visit(field.Type)
			case levelOf(field) == replication.Level1 || !omitted:
				t.Errorf(`%s.%s would stop older servers: tag it json:"%s,omitzero" level:"%d"`,
					typ.Name(), field.Name, name, replication.SupportedLevel())
			}
		}
	}
	visit(reflect.TypeFor[Command]())
}

func TestTaggedFieldsWaitForTheLevel(t *testing.T) {
	type inner struct {
		Old string
		New string `level:"2"`
	}
	nested := func(i inner) reflect.Value { return reflect.ValueOf(struct{ All []*inner }{[]*inner{nil, &i}}) }
	s := newState()
	if err := s.permits(nested(inner{Old: "x"})); err != nil {
		t.Errorf("old field at level 1: %v", err)
	}
	if err := s.permits(nested(inner{New: "x"})); !errors.Is(err, replication.ErrFormatLevel) {
		t.Errorf("new field at level 1: %v", err)
	}
	s.FormatLevel = replication.Level2
	if err := s.permits(nested(inner{New: "x"})); err != nil {
		t.Errorf("new field at level 2: %v", err)
	}
}

func TestLevelOnlyRisesAndDecidesTheFileVersion(t *testing.T) {
	dir := t.TempDir()
	for i, step := range []struct {
		raise, want replication.FormatLevel
		file        string
		err         error
	}{
		{1, 1, `{"version":2,`, nil},
		{2, 2, `{"version":3,`, nil},
		{1, 2, `{"version":3,`, nil},
		{replication.SupportedLevel() + 1, 2, `{"version":3,`, replication.ErrNewer},
	} {
		m, err := Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		env := replication.Envelope{Kind: replication.KindCatalog, Payload: (&Command{RaiseLevel: step.raise}).Encode()}
		_, err = m.Apply([]replication.Entry{{Term: 1, Index: uint64(i + 1), Data: env.Append(nil)}})
		if s, _ := m.State(); !errors.Is(err, step.err) || s.Level() != step.want {
			t.Errorf("step %d: level %d, %v", i, s.Level(), err)
		}
		if b, err := os.ReadFile(filepath.Join(dir, fileName)); !strings.HasPrefix(string(b), step.file) {
			t.Errorf("step %d: file %s, %v", i, b, err)
		}
	}
}

// Below level 2 the file must stay byte for byte what the first release reads and writes.
func TestFileOfVersion2IsRewrittenUnchanged(t *testing.T) {
	text, err := os.ReadFile("testdata/file-v2.golden")
	if err != nil {
		t.Fatal(err)
	}
	var released []byte
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, "\t'"); ok {
			released = append(released, strings.TrimSuffix(rest, "\n")...)
		}
	}
	m := &Machine{dir: t.TempDir()}
	file := filepath.Join(m.dir, fileName)
	if err := errors.Join(os.WriteFile(file, released, 0o600), m.load()); err != nil {
		t.Fatal(err)
	}
	if err := m.write(m.dir, m.now.Load()); err != nil {
		t.Fatal(err)
	}
	if again, err := os.ReadFile(file); err != nil || !slices.Equal(again, released) {
		t.Errorf("rewritten as %s, %v", again, err)
	}
}
