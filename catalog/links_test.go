package catalog

import (
	"errors"
	"reflect"
	"testing"

	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestLinksArePinnedAndWaitForLevel3(t *testing.T) {
	command := Command{PutUsers: []*User{{Name: "ada", ID: "u1", Links: map[string]string{"oidc-corp": "17", "ldap": "uid=ada"}}}}
	pinned := golden.Check(t, "links.golden", golden.Bytes{Name: "command", Data: command.Encode()})
	if read, err := DecodeCommand(pinned[0].Data); err != nil || !reflect.DeepEqual(read, command) {
		t.Errorf("read as %+v (%v)", read, err)
	}
	if err := (&State{FormatLevel: replication.Level2}).Permits(command); !errors.Is(err, replication.ErrFormatLevel) {
		t.Errorf("at level 2: %v", err)
	}
}
