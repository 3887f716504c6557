package local

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strings"
)

// OriginOf gives the id of a server, a UUID, as its commits carry it.
func OriginOf(server string) (origin [16]byte, err error) {
	b, err := hex.DecodeString(strings.ReplaceAll(server, "-", ""))
	if err != nil || len(b) != len(origin) {
		return origin, fmt.Errorf("server id %q is no UUID", server)
	}
	return [16]byte(b), nil
}

func (n *Resources) Name() string {
	if n.ConfiguredName != "" {
		return n.ConfiguredName
	}
	return n.ID
}

// NewUUID makes a random UUID (RFC 9562, version 4).
func NewUUID() string {
	var u [16]byte
	_, _ = rand.Read(u[:])
	u[6], u[8] = u[6]&0x0f|0x40, u[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:])
}

// Short abbreviates a cluster id for the gossip, where space is scarce.
func Short(id string) string { return id[:min(8, len(id))] }

// SystemGroup names the raft group and the feed of the system database.
const SystemGroup = "system"
