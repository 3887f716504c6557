package export

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"graticule/catalog"
	"graticule/catalog/privilege"
	"graticule/internal/testing/golden"
	"graticule/replication"
)

func TestPropertyRulesNeedLevel3AndSurviveARestore(t *testing.T) {
	s := example()
	role := &catalog.Role{Name: "clerk", Privileges: []privilege.Privilege{{
		Deny: true, Action: "traverse", Resource: "graph", Graph: "orders", Segment: "FOR((n:A|B) WHERE n.region = 'us')",
		Rule: privilege.Rule{Names: "A\x00B", Property: "region", Operator: "=", Value: "gnVz"},
	}}}
	s.Roles[role.Name] = role
	pinned := golden.Check(t, "rule.golden", golden.Bytes{Name: "system", Data: encode(t, s)},
		golden.Bytes{Name: "command", Data: (&catalog.Command{PutRoles: []*catalog.Role{role}}).Encode()})
	if !strings.HasPrefix(string(pinned[0].Data), `{"version":2,`) {
		t.Error("an older release would restore the role without its rule")
	}
	if got, _, err := restore(pinned[0].Data, s.Databases); err != nil || !reflect.DeepEqual(got.Roles, s.Roles) {
		t.Errorf("restored %+v: %v", got, err)
	}
	command, err := catalog.DecodeCommand(pinned[1].Data)
	if s.FormatLevel = replication.Level2; err != nil || !errors.Is(s.Permits(command), replication.ErrFormatLevel) {
		t.Errorf("the command is permitted at level 2: %v", err)
	}
}
