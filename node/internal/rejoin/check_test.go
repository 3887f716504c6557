package rejoin

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"graticule/internal/testing/golden"
)

const never = time.Hour

// peer is unreachable until a time after the start.
type peer struct {
	from   time.Duration
	answer Answer
	err    error
}

type fake struct {
	began   time.Time
	current time.Duration
	peers   map[string]peer
}

func (f fake) Peers() []string { return slices.Collect(maps.Keys(f.peers)) }
func (f fake) Current() bool   { return time.Since(f.began) >= f.current }

func (f fake) Ask(_ context.Context, id string) (Answer, error) {
	p := f.peers[id]
	if time.Since(f.began) < p.from {
		return Answer{}, errors.New("unreachable")
	}
	return p.answer, p.err
}

func TestCommitsWaitForTheAnswers(t *testing.T) {
	gone, silent := []string{"old"}, peer{from: never}
	for name, c := range map[string]struct {
		current time.Duration
		peers   map[string]peer
		waits   time.Duration
		allowed bool
	}{
		"alone":                      {never, nil, 0, true},
		"the own catalog catches up": {time.Second, map[string]peer{"a": silent}, time.Second, true},
		"nobody answers":             {never, map[string]peer{"a": silent}, Patience, true},
		"an earlier release":         {never, map[string]peer{"a": {err: ErrRefused}}, 0, true},
		"a current peer knows": {
			never, map[string]peer{"a": {from: time.Second, answer: Answer{gone, true}}, "b": silent}, time.Second, false,
		},
		"the first answer is as old as the own catalog": {
			never, map[string]peer{"a": {}, "b": {from: time.Second, answer: Answer{Dropped: gone}}}, time.Second, false,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			check, server := New(), fake{time.Now(), c.current, c.peers}
			go check.Run(t.Context(), server)
			allowed, waited := check.Allows(t.Context(), "old"), time.Since(server.began)
			if allowed != c.allowed || waited != c.waits || !check.Allows(t.Context(), "other") {
				t.Errorf("%s: allowed is %v after %v", name, allowed, waited)
			}
		})
	}
}

func TestGoldenAnswer(t *testing.T) {
	want := Answer{Dropped: []string{"id"}, Current: true}
	data, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	var read Answer
	stored := golden.Check(t, "answer.golden", golden.Bytes{Name: "Answer", Data: data})[0]
	if err := json.Unmarshal(stored.Data, &read); err != nil || !reflect.DeepEqual(read, want) {
		t.Errorf("read as %+v (%v)", read, err)
	}
}
