package consensus

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"graticule/internal/testing/golden"
	"graticule/internal/testing/mutate"
	"graticule/replication"
)

// exchange is a question and its answer.
type exchange struct {
	name             string
	kind             messageKind
	question, answer any
}

func exchanges() []exchange {
	h := raft.RPCHeader{ProtocolVersion: 3, ID: []byte("id"), Addr: []byte("address")}
	entries := []*raft.Log{
		{Index: 300, Term: 2, Type: raft.LogCommand, AppendedAt: time.Unix(0, 1_700_000_000_000_000_000), Data: []byte("data"), Extensions: []byte("more")},
		{Index: 301, Term: 3, Type: raft.LogNoop, AppendedAt: time.Unix(0, -1)},
	}
	return []exchange{
		{"append", messageAppend, &raft.AppendEntriesRequest{RPCHeader: h, Term: 3, Leader: []byte("leader"), PrevLogEntry: 299, PrevLogTerm: 2, Entries: entries, LeaderCommitIndex: 298},
			&raft.AppendEntriesResponse{RPCHeader: h, Term: 3, LastLog: 301, Success: true, NoRetryBackoff: true}},
		{"vote", messageVote, &raft.RequestVoteRequest{RPCHeader: h, Term: 3, Candidate: []byte("candidate"), LastLogIndex: 301, LastLogTerm: 2, LeadershipTransfer: true},
			&raft.RequestVoteResponse{RPCHeader: h, Term: 3, Peers: []byte("peers"), Granted: true}},
		{"prevote", messagePreVote, &raft.RequestPreVoteRequest{RPCHeader: h, Term: 3, LastLogIndex: 301, LastLogTerm: 2}, &raft.RequestPreVoteResponse{RPCHeader: h, Term: 3, Granted: true}},
		{"snapshot", messageSnapshot, &raft.InstallSnapshotRequest{RPCHeader: h, SnapshotVersion: 1, Term: 3, Leader: []byte("leader"), LastLogIndex: 301, LastLogTerm: 2, Peers: []byte("peers"), Configuration: []byte("members"), ConfigurationIndex: 5, Size: 1 << 40},
			&raft.InstallSnapshotResponse{RPCHeader: h, Term: 3, Success: true}},
		{"stand", messageStand, &raft.TimeoutNowRequest{RPCHeader: h}, &raft.TimeoutNowResponse{RPCHeader: h}},
		{"heartbeats", messageHeartbeats, &heartbeatsQuestion{RPCHeader: h, beats: []*heartbeat{{group: []byte("a"), term: 3}, {group: []byte("b"), term: 300}}},
			&heartbeatsAnswer{answers: []*raft.AppendEntriesResponse{{RPCHeader: h, Term: 3, LastLog: 301, Success: true}, nil}}},
	}
}

func encoded(t testing.TB, e exchange) (question, answer []byte) {
	t.Helper()
	question, err := appendQuestion(nil, e.kind, e.question)
	answer, err2 := appendAnswer(nil, e.kind, raft.RPCResponse{Response: e.answer})
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	return question, answer
}

func content(t *testing.T, frame []byte) (messageKind, []byte) {
	t.Helper()
	kind, b, err := readFrame(bufio.NewReader(bytes.NewReader(frame)))
	if err != nil {
		t.Fatal(err)
	}
	return kind, b
}

// No field of a message is forgotten: those of the test are all set, and come back.
func TestGoldenRaftMessages(t *testing.T) {
	var got []golden.Bytes
	for _, e := range exchanges() {
		for _, m := range []any{e.question, e.answer} {
			for v, i := reflect.ValueOf(m).Elem(), 0; i < v.NumField(); i++ {
				if v.Field(i).IsZero() {
					t.Errorf("%T: %s is not set", m, v.Type().Field(i).Name)
				}
			}
		}
		question, answer := encoded(t, e)
		got = append(got, golden.Bytes{Name: e.name, Data: question}, golden.Bytes{Name: e.name + "-answer", Data: answer})
	}
	refused, err := appendAnswer(nil, messageVote, raft.RPCResponse{Error: errors.New("no")})
	if err != nil {
		t.Fatal(err)
	}
	pinned := golden.Check(t, "wire.golden", append(got, golden.Bytes{Name: "refusal", Data: refused})...)
	for i, e := range exchanges() {
		kind, b := content(t, pinned[2*i].Data)
		if q, err := readQuestion(kind, b); err != nil || kind != e.kind || !reflect.DeepEqual(q, e.question) {
			t.Errorf("%s: read as kind %d, %+v (%v)", e.name, kind, q, err)
		}
		_, b = content(t, pinned[2*i+1].Data)
		a := reflect.New(reflect.TypeOf(e.answer).Elem()).Interface()
		if err := readAnswer(b, a); err != nil || !reflect.DeepEqual(a, e.answer) {
			t.Errorf("%s: answer read as %+v (%v)", e.name, a, err)
		}
	}
	_, b := content(t, pinned[len(pinned)-1].Data)
	if err := readAnswer(b, &raft.RequestVoteResponse{}); err != refusal("no") {
		t.Errorf("the refusal read as %v", err)
	}
}

func TestMessagesThatAreRefused(t *testing.T) {
	_, content := content(t, first(encoded(t, exchanges()[0])))
	for name, c := range map[string]struct {
		kind messageKind
		b    []byte
		want error
	}{
		"later kind": {99, content, replication.ErrNewer},
		"cut":        {messageAppend, content[:len(content)-1], errBadFrame},
		"too long":   {messageAppend, append(bytes.Clone(content), 0), errBadFrame},
		"other kind": {messageVote, content, errBadFrame},
		"nothing":    {messageAppend, nil, errBadFrame},
	} {
		if _, err := readQuestion(c.kind, c.b); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	for _, head := range []string{"\x00\x00\x00\x00", "\xff\xff\xff\xff"} {
		if _, _, err := readFrame(bufio.NewReader(strings.NewReader(head + "rest"))); !errors.Is(err, errBadFrame) {
			t.Errorf("a frame that begins with %q gives %v", head, err)
		}
	}
	if _, err := appendQuestion(nil, messageAppend, &raft.AppendEntriesRequest{Leader: make([]byte, frameMax)}); err == nil {
		t.Error("a message beyond the limit was written")
	}
}

func first(a, _ []byte) []byte { return a }

// A small entry does not keep the large frame that it came in.
func TestSmallEntriesLeaveLargeFrames(t *testing.T) {
	q := &raft.AppendEntriesRequest{Entries: []*raft.Log{{Data: make([]byte, 3*sharedMax)}, {Data: []byte("small")}}}
	frame, err := appendQuestion(nil, messageAppend, q)
	if err != nil {
		t.Fatal(err)
	}
	kind, b := content(t, frame)
	m, err := readQuestion(kind, b)
	if err != nil {
		t.Fatal(err)
	}
	clear(b)
	if got := m.(*raft.AppendEntriesRequest).Entries[1].Data; string(got) != "small" {
		t.Errorf("the entry is part of the frame: %q", got)
	}
}

func TestAMessageIsCutToItsLimit(t *testing.T) {
	half := make([]byte, entriesMax/2)
	for want, es := range map[int][]*raft.Log{0: nil, 1: {{Data: make([]byte, entriesMax+1)}, {}}, 2: {{Data: half}, {Data: half}, {Data: half}}, 3: {{}, {Data: half}, {}}} {
		q := &raft.AppendEntriesRequest{Entries: es}
		if cut(q); len(q.Entries) != want {
			t.Errorf("%d entries are sent, want %d", len(q.Entries), want)
		}
	}
}

// Behind the entries of a message a member may have those of a lost leader.
func TestAMessageTellsOfNoCommitBehindItsEntries(t *testing.T) {
	for commit, want := range map[uint64]uint64{3: 3, 12: 12, 13: 12} {
		q := &raft.AppendEntriesRequest{PrevLogEntry: 10, Entries: []*raft.Log{{Index: 11}, {Index: 12}}, LeaderCommitIndex: commit}
		if cut(q); q.LeaderCommitIndex != want {
			t.Errorf("a message with entries up to 12 tells of commit %d, want %d", q.LeaderCommitIndex, want)
		}
	}
}

// readAll reads bytes as questions and as answers of each kind; what is a question
// stays the same when it is written and read again.
func readAll(b []byte) error {
	in := bufio.NewReader(bytes.NewReader(b))
	for {
		kind, b, err := readFrame(in)
		if err != nil {
			return nil
		}
		for _, e := range exchanges() {
			_ = readAnswer(b, e.answer)
		}
		q, err := readQuestion(kind, b)
		if err != nil {
			continue
		}
		frame, err := appendQuestion(nil, kind, q)
		if err != nil {
			return err
		}
		_, b, err = readFrame(bufio.NewReader(bytes.NewReader(frame)))
		if err != nil {
			return err
		}
		if again, err := readQuestion(kind, b); err != nil || !reflect.DeepEqual(q, again) {
			return fmt.Errorf("%+v, written again %+v (%v)", q, again, err)
		}
	}
}

func TestDamagedRaftMessages(t *testing.T) {
	var seeds [][]byte
	for _, e := range exchanges() {
		question, answer := encoded(t, e)
		seeds = append(seeds, question, answer, append(bytes.Clone(question), question...))
	}
	mutate.Run(t, seeds, readAll)
}

func FuzzRaftMessages(f *testing.F) {
	for _, e := range exchanges() {
		question, answer := encoded(f, e)
		f.Add(question)
		f.Add(answer)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := readAll(b); err != nil {
			t.Fatal(err)
		}
	})
}
