package region

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/memberlist"
)

// memberlist has no call that shows a member's incarnation or declares it gone, so this file speaks two messages of its
// protocol, which all its versions share.
const (
	deadMessage     = 5
	pushPullMessage = 6
)

// record is what one memberlist holds of a server.
type record struct {
	Name        string
	Addr        []byte
	Port        uint16
	Incarnation uint32
	State       memberlist.NodeStateType
}

func (r record) address() string {
	return net.JoinHostPort(net.IP(r.Addr).String(), strconv.Itoa(int(r.Port)))
}

// blocks reports whether the record keeps memberlist from taking another address for its server.
func (r record) blocks(address string) bool {
	return r.address() != address && (r.State == memberlist.StateAlive || r.State == memberlist.StateSuspect)
}

// farewell is the packet by which the recorded process would have left. A living process that hears it refutes it.
func (r record) farewell() []byte {
	return encodeMessage(deadMessage, struct {
		Incarnation uint32
		Node, From  string
	}{r.Incarnation, r.Name, r.Name})
}

func encodeMessage(kind byte, body any) []byte {
	var b []byte
	codec.NewEncoderBytes(&b, &codec.MsgpackHandle{}).MustEncode(body) // a struct of numbers and strings
	return append([]byte{kind}, b...)
}

var errNoRecord = errors.New("gossip has no record of the server")

// readRecord exchanges states with the memberlist at the other end of c, pushing nothing. It closes c.
func readRecord(ctx context.Context, c net.Conn, server string) (record, error) {
	defer c.Close()
	deadline, _ := ctx.Deadline()
	_ = c.SetDeadline(deadline) // on a closed stream the write fails too
	var header struct{ Nodes int }
	if _, err := c.Write(encodeMessage(pushPullMessage, header)); err != nil {
		return record{}, err
	}
	in := bufio.NewReader(c)
	if kind, err := in.ReadByte(); err != nil || kind != pushPullMessage {
		return record{}, errors.Join(fmt.Errorf("gossip answers with a message of type %d", kind), err)
	}
	decoder := codec.NewDecoder(in, &codec.MsgpackHandle{})
	if err := decoder.Decode(&header); err != nil {
		return record{}, err
	}
	found, missing := record{}, errNoRecord
	for range header.Nodes { // all of them, or the other side would log a failed write
		var r record
		if err := decoder.Decode(&r); err != nil {
			return record{}, err
		}
		if r.Name == server {
			found, missing = r, nil
		}
	}
	_, _ = in.WriteTo(io.Discard)
	return found, missing
}

// recordAt returns what the server holder, last heard of at address, holds of server.
func (d *Directory) recordAt(ctx context.Context, holder, address, server string) (record, error) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	c, err := d.gossip.DialAddressTimeout(memberlist.Address{Addr: address, Name: holder}, dialLimit)
	if err != nil {
		return record{}, err
	}
	return readRecord(ctx, c, server)
}

// ownRecord returns what this server holds of another.
func (d *Directory) ownRecord(ctx context.Context, server string) (record, error) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	here, there := net.Pipe()
	select {
	case d.gossip.streams <- there:
		return readRecord(ctx, here, server)
	case <-ctx.Done():
		return record{}, context.Cause(ctx)
	}
}
