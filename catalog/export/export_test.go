package export

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/internal/testing/golden"
)

const hash = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

func example() *catalog.State {
	return &catalog.State{
		Default: "orders", Allocation: catalog.Allocation{Primaries: 3},
		Databases: map[string]*catalog.Database{"orders": {
			Name: "orders", Primaries: 3, Language: 25, ReadOnly: true, Policy: catalog.Policy{AllowedRegions: []string{"eu"}},
		}},
		Aliases: map[string]*catalog.Alias{"shop": {Name: "shop", Target: "orders"}},
		Users:   map[string]*catalog.User{"ada": {Name: "ada", Hash: hash, Roles: []string{"admin"}}},
		Roles: map[string]*catalog.Role{"admin": {Name: "admin", Privileges: []privilege.Privilege{
			{Action: "access", Resource: "database", Graph: "*", Segment: "database"},
		}}},
	}
}

func encode(t testing.TB, s *catalog.State) []byte {
	data, err := Of(s).Encode()
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// restore applies data to a cluster that has only the given databases.
func restore(data []byte, databases map[string]*catalog.Database) (*catalog.State, []string, error) {
	system, err := Decode(data)
	if err != nil {
		return nil, nil, err
	}
	s := &catalog.State{Databases: databases, Users: map[string]*catalog.User{}}
	command, skipped, err := system.Restore(s)
	if err == nil {
		s, err = s.After(command, time.Time{})
	}
	return s, skipped, err
}

func TestGoldenExportRestores(t *testing.T) {
	pinned := golden.Check(t, "system.golden", golden.Bytes{Name: "system", Data: encode(t, example())})[0].Data
	if got, skipped, err := restore(pinned, example().Databases); len(skipped) > 0 || !reflect.DeepEqual(got, example()) {
		t.Errorf("restored %+v, skipped %v (%v)", got, skipped, err)
	}
	if got, skipped, err := restore(pinned, nil); err != nil || len(skipped) != 2 || len(got.Aliases) > 0 {
		t.Errorf("without the database: restored %+v, skipped %v (%v)", got, skipped, err)
	}
}

func TestEveryKindOfHashIsAccepted(t *testing.T) {
	migrated, _ := catalog.HashTakenOver("1," + strings.Repeat("ab", 32) + ",C0FFEE")
	for _, h := range []string{catalog.HashPassword("secret"), migrated} {
		if !passwordHash.MatchString(h) {
			t.Errorf("%q is refused", h)
		}
	}
}

func TestBadExportsAreRefused(t *testing.T) {
	for want, edit := range map[string][2]string{
		"version 4":      {`"version":1`, `"version":4`},
		"null entry":     {`"users":[`, `"users":[null,`},
		"password hash":  {"t=2", "t=0"},
		"unknown role":   {`["admin"]`, `["other"]`},
		"no active user": {`"suspended":false`, `"suspended":true`},
	} {
		data := strings.Replace(string(encode(t, example())), edit[0], edit[1], 1)
		if _, _, err := restore([]byte(data), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func FuzzRestore(f *testing.F) {
	f.Add(encode(f, example()))
	f.Fuzz(func(t *testing.T, data []byte) {
		if s, _, err := restore(data, example().Databases); err == nil {
			if _, err := Decode(encode(t, s)); err != nil {
				t.Errorf("a restored state cannot be backed up and read again: %v", err)
			}
		}
	})
}
