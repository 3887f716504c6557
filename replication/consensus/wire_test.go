package consensus

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"graticule/replication"
	"graticule/transport"
	"graticule/transport/transporttest"
)

// hosted is a member's network; addresses are the servers' ids.
type hosted struct{ *transporttest.Host }

// Dial opens a connection to a member.
func (h hosted) Dial(ctx context.Context, server string) (net.Conn, error) {
	return h.Host.Dial(ctx, server, server, transport.Raft, nil)
}

// wires are two members without raft: a asks, b is answered for by the test.
func wires(t *testing.T) (a, b *wire, n *transporttest.Network) {
	n = transporttest.New(1)
	join := func(server string) *wire {
		h := n.Join(server, server)
		w := newWire(hosted{h}, server, libraryLog(slog.New(slog.DiscardHandler), "x"))
		h.Handle(transport.Raft, func(_ context.Context, _ []byte, c transport.Conn) { w.serve(c) })
		t.Cleanup(func() { w.Close(); h.Close() })
		return w
	}
	return join("a"), join("b"), n
}

// entry is a message with one entry.
func entry(index uint64, data string) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{Term: 2, Entries: []*raft.Log{{Index: index, Data: []byte(data)}}}
}

// agree answers a message with the index of its entry.
func agree(m raft.RPC) {
	m.Respond(&raft.AppendEntriesResponse{Term: 2, LastLog: m.Command.(*raft.AppendEntriesRequest).Entries[0].Index, Success: true}, nil)
}

// Raft repeats itself while nothing happens; the other member hears each thing once.
func TestAPipelineSendsNewsOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		p, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		for _, m := range []struct {
			commit, entries uint64
			news            bool
		}{{4, 1, true}, {4, 0, false}, {5, 0, true}, {5, 0, false}, {5, 1, true}} {
			q := &raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 5, LeaderCommitIndex: m.commit}
			if m.entries > 0 {
				q.Entries = entry(6, "").Entries
			}
			if _, err := p.AppendEntries(q, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			select {
			case got := <-b.Consumer():
				if !m.news {
					t.Errorf("%+v was sent again", m)
				}
				got.Respond(&raft.AppendEntriesResponse{Term: 2, Success: true}, nil)
				<-p.Consumer()
			default:
				if m.news {
					t.Errorf("%+v was not sent", m)
				}
			}
		}
	})
}

func TestAPipelineKeepsItsOrderAndItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		p, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		const all = 2*rpcsInFlight + 10
		sent := 0
		go func() {
			for i := range all {
				if _, err := p.AppendEntries(entry(uint64(i), strings.Repeat("x", i*100)), &raft.AppendEntriesResponse{}); err != nil {
					t.Error(err)
				}
				sent++
			}
		}()
		synctest.Wait()
		if sent != rpcsInFlight {
			t.Errorf("%d messages were sent without an answer, want %d", sent, rpcsInFlight)
		}
		go func() {
			for range all {
				agree(<-b.Consumer())
			}
		}()
		for i := range all {
			f := <-p.Consumer()
			if err := f.Error(); err != nil || f.Response().LastLog != uint64(i) || f.Request().Entries[0].Index != uint64(i) {
				t.Fatalf("answer %d: %+v to %+v (%v)", i, f.Response(), f.Request(), err)
			}
		}
	})
}

// Notices follow entries while there are few on their way, and else wait for an answer.
func TestNoticesLeavePlacesForEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		opened, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer opened.Close()
		p := opened.(*pipeline)
		notice := func(index uint64) *raft.AppendEntriesRequest {
			return &raft.AppendEntriesRequest{Term: 2, PrevLogEntry: index, LeaderCommitIndex: index}
		}
		told := func(want uint64) {
			t.Helper()
			m := <-b.Consumer()
			if got := m.Command.(*raft.AppendEntriesRequest); len(got.Entries) > 0 || got.LeaderCommitIndex != want {
				t.Errorf("the message after the entries is %+v, want a notice of commit %d", got, want)
			}
			m.Respond(&raft.AppendEntriesResponse{Term: 2, Success: true}, nil)
		}
		send := func(index uint64) {
			q := entry(index, "x")
			q.PrevLogEntry = index - 1
			if _, err := p.AppendEntries(q, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
		}
		send(1)
		p.tell(notice(1))
		p.tell(notice(1)) // which says nothing new
		p.tell(notice(9)) // whose entry was not sent
		agree(<-b.Consumer())
		told(1)
		synctest.Wait()
		for i := range uint64(noticesMax) {
			send(2 + i)
		}
		p.tell(notice(2))
		p.tell(notice(3))
		for range noticesMax {
			agree(<-b.Consumer())
		}
		told(3)
	})
}

// While a member does not answer, one notice waits for its turn, not each: there may be
// thousands a second.
func TestOneNoticeWaitsForASilentMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _, _ := wires(t)
		p, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		go func() {
			for i := range uint64(rpcsInFlight + 1) { // the last one waits
				_, _ = p.AppendEntries(entry(i+1, ""), &raft.AppendEntriesResponse{})
			}
		}()
		synctest.Wait()
		var ended atomic.Int32
		for i := range uint64(100) {
			go func() {
				p.(*pipeline).tell(&raft.AppendEntriesRequest{LeaderCommitIndex: i})
				ended.Add(1)
			}()
		}
		synctest.Wait()
		if ended.Load() != 99 {
			t.Errorf("%d of 100 notices wait", 100-ended.Load())
		}
	})
}

// An entry that a leader of an earlier term had on disk is not committed by that.
func TestNoEarlyCommitsOfAnotherTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		p, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		p.(*pipeline).mayTell(replication.Position{Term: 1, Index: 6})
		for term, want := range map[uint64]uint64{1: 6, 3: 0} {
			q := entry(6, "")
			q.Term, q.PrevLogEntry = term, 5
			if _, err := p.AppendEntries(q, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			got := <-b.Consumer()
			if told := got.Command.(*raft.AppendEntriesRequest).LeaderCommitIndex; told != want {
				t.Errorf("a message of term %d tells that %d is committed, want %d", term, told, want)
			}
			agree(got)
		}
	})
}

// A member that does not answer is given up after answerMax, however often it is
// asked; one that has nothing to answer is not.
func TestASilentMemberIsGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		p, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		if _, err := p.AppendEntries(entry(1, ""), &raft.AppendEntriesResponse{}); err != nil {
			t.Fatal(err)
		}
		agree(<-b.Consumer())
		<-p.Consumer()
		time.Sleep(5 * answerMax)
		began := time.Now()
		first, err := p.AppendEntries(entry(2, ""), &raft.AppendEntriesResponse{})
		if err != nil {
			t.Fatalf("the pipeline did not survive silence without a question: %v", err)
		}
		for err == nil && time.Since(began) < 2*answerMax {
			time.Sleep(commitTick * 3)
			_, err = p.AppendEntries(entry(3, ""), &raft.AppendEntriesResponse{})
		}
		took := time.Since(began)
		if took < answerMax || took > answerMax+2*linkLook || !errors.Is(first.Error(), os.ErrDeadlineExceeded) {
			t.Errorf("given up after %v: %v, %v", took, err, first.Error())
		}
		if f := <-p.Consumer(); f != first || f.Response().Success {
			t.Errorf("raft is not told of it: %+v", f)
		}
		err = a.RequestVote("b", "b", &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{})
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("a question without an answer gave %v", err)
		}
	})
}

// All futures of a pipeline end, whether the connection is lost or the pipeline closed.
func TestFuturesEndWithTheirPipeline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		for _, end := range []func(p raft.AppendPipeline){func(p raft.AppendPipeline) { p.Close() }, func(raft.AppendPipeline) { b.Close() }} {
			p, err := a.AppendEntriesPipeline("b", "b")
			if err != nil {
				t.Fatal(err)
			}
			var fs []raft.AppendFuture
			for i := range 5 {
				f, err := p.AppendEntries(entry(uint64(i), ""), &raft.AppendEntriesResponse{})
				if err != nil {
					t.Fatal(err)
				}
				fs = append(fs, f)
			}
			synctest.Wait()
			end(p)
			for _, f := range fs {
				if f.Error() == nil || f.Response().Success {
					t.Error("a message without an answer succeeded")
				}
			}
			p.Close()
			if _, err := p.AppendEntries(entry(9, ""), &raft.AppendEntriesResponse{}); err == nil {
				t.Error("a closed pipeline took a message")
			}
		}
	})
}

func TestQuestionsShareConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		ask := func(want error) {
			t.Helper()
			if err := a.TimeoutNow("b", "b", &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{}); err != want {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		go func() {
			for m := range b.in {
				time.Sleep(ms)
				m.Respond(nil, errors.New("not now"))
			}
		}()
		defer close(b.in)
		for range 5 {
			ask(refusal("not now"))
		}
		if n := len(a.idle["b"]); n != 1 {
			t.Errorf("five questions, one after the other, took %d connections", n)
		}
		for range 5 {
			go ask(refusal("not now"))
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if n := len(a.idle["b"]); n != linksKept {
			t.Errorf("%d connections were kept, want %d", n, linksKept)
		}
		a.Close()
		ask(raft.ErrTransportShutdown)
	})
}

func TestASnapshotFollowsItsMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		data := bytes.Repeat([]byte("snapshot"), 1<<18)
		go func() {
			m := <-b.Consumer()
			got, err := io.ReadAll(m.Reader)
			m.Respond(&raft.InstallSnapshotResponse{Success: bytes.Equal(got, data)}, err)
		}()
		var answer raft.InstallSnapshotResponse
		err := a.InstallSnapshot("b", "b", &raft.InstallSnapshotRequest{Size: int64(len(data))}, &answer, bytes.NewReader(data))
		if err != nil || !answer.Success {
			t.Errorf("the snapshot arrived damaged (%v)", err)
		}
	})
}

// Bytes that are no message end their connection, and no other.
func TestBadBytesEndOneConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := wires(t)
		go func() {
			for m := range b.in {
				agree(m)
			}
		}()
		defer close(b.in)
		p, err := a.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		for _, bad := range []string{"\x00", "\x02", "\x01\x00\x00\x00\x00", "\x01\xff\xff\xff\xff", "\x01\x00\x00\x00\x02\x01\x00", "\x01\x00\x00\x00\x01\x63"} {
			c, err := a.network.Dial(t.Context(), "b")
			if err != nil {
				t.Fatal(err)
			}
			if _, err := io.WriteString(c, bad); err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(c); len(got) > 0 || err != nil {
				t.Errorf("%q was answered with %q (%v)", bad, got, err)
			}
			c.Close()
		}
		f, err := p.AppendEntries(entry(7, "x"), &raft.AppendEntriesResponse{})
		if err != nil || f.Error() != nil || f.Response().LastLog != 7 {
			t.Errorf("another connection ended too: %v", err)
		}
	})
}

// Answers that nobody asked for end a pipeline.
func TestAnAnswerToNothingEndsThePipeline(t *testing.T) {
	here, there := net.Pipe()
	p := newPipeline(newLink(t.Context(), "b", here))
	defer p.Close()
	answer, err := appendAnswer(nil, messageAppend, raft.RPCResponse{Response: &raft.AppendEntriesResponse{Success: true}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := there.Write(answer); err != nil {
		t.Fatal(err)
	}
	if _, err := there.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("the connection goes on (%v)", err)
	}
}

// BenchmarkPipeline sends entries one at a time over TCP, and waits for each answer.
func BenchmarkPipeline(b *testing.B) {
	quiet := libraryLog(slog.New(slog.DiscardHandler), "x")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	there := newWire(nil, "b", quiet)
	defer there.Close()
	go func() {
		for m := range there.in {
			agree(m)
		}
	}()
	defer close(there.in)
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		b.Fatal(err)
	}
	in, err := l.Accept()
	if err != nil {
		b.Fatal(err)
	}
	there.serve(in)
	p := newPipeline(newLink(b.Context(), "b", c))
	defer p.Close()
	data := string(binary.BigEndian.AppendUint64(make([]byte, 200), 1))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := p.AppendEntries(entry(1, data), &raft.AppendEntriesResponse{}); err != nil {
			b.Fatal(err)
		}
		<-p.Consumer()
	}
}
