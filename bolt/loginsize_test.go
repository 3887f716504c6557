package bolt

import (
	"io"
	"slices"
	"strings"
	"testing"

	"graticule/graph"
	"graticule/internal/packstream"
	"graticule/status"
)

// credentialsWith returns a valid HELLO or LOGON that has 5 values and those of pad.
func credentialsWith(pad graph.Value) graph.Value {
	m := mapOf("user_agent", "test", "scheme", "basic", "credentials", "right").AsMap()
	m.Put("pad", pad)
	return graph.MapOf(m)
}

func listOf(n int, item graph.Value) graph.Value {
	return graph.List(slices.Repeat([]graph.Value{item}, n))
}

func TestValuesAreCountedByTheirHeaders(t *testing.T) {
	lookalike := strings.Repeat("\xD5\x01\x01", 100) // the headers of lists
	for _, item := range []graph.Value{
		graph.Null, graph.True, graph.Int(-1), graph.Int(-0x61), graph.Int(0x1F9F), graph.Int(0x1F9F9F9F), graph.Int(0x1F9F9F9F9F9F9F9F),
		graph.Float(0.1), graph.String("ß"), graph.String(strings.Repeat("ß", 20)), graph.String(strings.Repeat("ß", 200)),
		graph.Bytes([]byte(lookalike[:30])), graph.Bytes([]byte(lookalike)), listOf(0, graph.Null),
	} {
		msg := new(packstream.Options).Append(packstream.AppendStruct(nil, msgLogon, 1), credentialsWith(listOf(20, item)))
		if declaresMore(msg, 25) || !declaresMore(msg, 24) {
			t.Errorf("a list of 20 times %v is miscounted", item)
		}
	}
}

func TestALoginPastTheLimitsGetsAFailure(t *testing.T) {
	addr := serve(t)
	for name, c := range map[string]struct {
		pad     graph.Value
		refused bool
	}{
		"most values":  {listOf(loginValuesMax-5, graph.Null), false},
		"one more":     {listOf(loginValuesMax-4, graph.Null), true},
		"nested lists": {listOf(15, listOf(15, listOf(15, graph.Null))), true},
		"long text":    {graph.String(strings.Repeat("x", loginMessageMax)), true},
	} {
		for _, tag := range []byte{msgHello, msgLogon} {
			client := dial(t, addr, versionHello(0x00080805))
			if _, err := io.ReadFull(client, make([]byte, 4)); err != nil {
				t.Fatal(err)
			}
			if tag == msgLogon {
				client.send(msgHello, mapOf("user_agent", "test"))
				client.receive()
			}
			client.send(tag, credentialsWith(c.pad))
			answer, m := client.receive()
			text := textOf(m.AsMap(), "message")
			if tooLarge := answer == msgFailure && text == status.As(loginTooLarge()).Message; tooLarge != c.refused {
				t.Errorf("%s in message %#x: %#x %v", name, tag, answer, m)
			}
		}
	}
}

// FuzzDeclaresMore checks that no message which passes decodes into more values than the limit.
func FuzzDeclaresMore(f *testing.F) {
	const limit = 8
	for n := range limit {
		f.Add(new(packstream.Options).Append(nil, credentialsWith(listOf(n, graph.Int(1000)))))
	}
	f.Fuzz(func(t *testing.T, msg []byte) {
		d := packstream.Decoder{B: msg}
		if declaresMore(msg, limit) {
			return
		}
		if v := d.Value(); d.Err == nil && itemsIn(v) > limit {
			t.Errorf("%v passes", v)
		}
	})
}

func itemsIn(v graph.Value) (n int) {
	for _, item := range v.AsListOrNil() {
		n += 1 + itemsIn(item)
	}
	if v.Kind() == graph.KindMap {
		for i := range v.AsMap().Len() {
			_, item := v.AsMap().At(i)
			n += 1 + itemsIn(item)
		}
	}
	return n
}
