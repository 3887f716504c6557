package node_test

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"testing"
	"time"

	"graticule/node"
	"graticule/transport"
)

func TestAServerWithoutAReplicaIsNotFed(t *testing.T) {
	if simulated(t, TestAServerWithoutAReplicaIsNotFed) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { useSecret(cfg, testSecret); cfg.MaxFormatLevel = 1 }, "eu")
	p := newTestPeer(t, "enabled", c.members[0].cfg.Secret, c.members[0])
	if cmd := registration(p.id, "Free"); !p.call("change", cmd.Encode()) {
		t.Fatal("the server cannot register")
	}
	c.run(c.driver("bolt", c.members[0]), "ENABLE SERVER 'enabled'", nil)
	var groups map[string]json.RawMessage
	answer, err := p.exchange(transport.Admin, "", []byte(`{"op":"status"}`))
	if err = errors.Join(err, json.Unmarshal(answer, &struct{ Value any }{&groups})); err != nil || len(groups) != 2 {
		t.Fatalf("status: %s, %v", answer, err)
	}
	hello := append([]byte{1}, make([]byte, 8)...) // docs/format/stream.md
	frame := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 9), crc32.ChecksumIEEE(hello))
	for group := range groups {
		feed, err := p.endpoint.Dial(t.Context(), p.addr, "", transport.Feed, []byte(group))
		if err != nil {
			t.Fatal(err)
		}
		_ = feed.SetDeadline(time.Now().Add(time.Minute))
		_, _ = feed.Write(append(frame, hello...)) // a refusal shows in the read
		_, err = io.ReadFull(feed, make([]byte, 1))
		if feed.Reset(); (err == nil) != (group == "system") {
			t.Errorf("the feed of %s: %v", group, err)
		}
	}
}
