package telemetry

import (
	"bytes"
	"maps"
	"slices"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
)

// Commit latency is kept for an hour.
const (
	intervalLength = 10 * time.Second
	intervalsKept  = 360
)

// StageLatency sums up one stage of the sampled commits of one interval on one server.
type StageLatency struct {
	Time      int64  `json:"time"`  // start of the interval in Unix seconds
	Stage     string `json:"stage"` // commit, append, quorum, apply or replicate
	Count     int64  `json:"count"`
	SumMicros int64  `json:"sumMicros"`
	MaxMicros int64  `json:"maxMicros"`
}

func (l StageLatency) plus(other StageLatency) StageLatency {
	other.Count += l.Count
	other.SumMicros += l.SumMicros
	other.MaxMicros = max(l.MaxMicros, other.MaxMicros)
	return other
}

type stageKey struct{ database, stage string }

// An interval keeps two example traces beyond the recent ones: its slowest commit, and the commit with the lowest
// trace id. All replicas choose the latter alike without coordination, so that trace stays complete.
type interval struct {
	start           time.Time
	stages          map[stageKey]StageLatency
	slowest, lowest trace.TraceID
	longest         time.Duration
}

func stageOf(s sdktrace.ReadOnlySpan) (string, time.Duration) {
	switch s.Name() {
	case "tx.commit":
		return "commit", durationOf(s)
	case "raft.append":
		return "append", durationOf(s)
	case "raft.commit":
		return "quorum", durationOf(s)
	case "graphstore.apply":
		if valueOf(s, "graticule.role").AsString() == "secondary" { // measured by two clocks, so it can be negative
			return "replicate", max(0, time.Duration(valueOf(s, "graticule.lag_ms").AsFloat64()*1e6))
		}
		return "apply", durationOf(s)
	}
	return "", 0
}

// recordStage counts a span if it is a stage of a sampled commit. Phases of retained transactions name no database
// and are left out: they would bias the mean. The caller holds b.mu.
func (b *Buffer) recordStage(t *storedTrace, s sdktrace.ReadOnlySpan) {
	stage, took := stageOf(s)
	key := stageKey{valueOf(s, KeyDatabase).AsString(), stage}
	if stage == "" || key.database == "" || hasFailed(s) {
		return
	}
	in, micros := b.intervalAt(s.EndTime()), took.Microseconds()
	in.stages[key] = in.stages[key].plus(StageLatency{in.start.Unix(), stage, 1, micros, micros})
	if stage == "commit" && took > in.longest {
		in.longest = took
		b.replaceExample(in, &in.slowest, t)
	}
	if !in.lowest.IsValid() || bytes.Compare(t.id[:], in.lowest[:]) < 0 {
		b.replaceExample(in, &in.lowest, t)
	}
}

// intervalAt returns the newest interval, after starting another if at lies beyond it.
func (b *Buffer) intervalAt(at time.Time) *interval {
	start := at.Truncate(intervalLength)
	if n := len(b.intervals); n == 0 || start.After(b.intervals[n-1].start) {
		next := &interval{start: start, stages: map[stageKey]StageLatency{}}
		b.intervals = append(b.intervals[max(0, n+1-intervalsKept):], next)
	}
	return b.intervals[len(b.intervals)-1]
}

func (b *Buffer) replaceExample(in *interval, slot *trace.TraceID, t *storedTrace) {
	old := b.traces[*slot]
	*slot = t.id
	if old != nil && old.id != in.slowest && old.id != in.lowest {
		b.queues[isExample] = slices.DeleteFunc(b.queues[isExample], func(x *storedTrace) bool { return x == old })
		b.release(old, isExample)
	}
	b.enqueue(t, isExample)
}

// Latency returns commit latency by stage since from, oldest first, summed over the databases that include admits.
func (b *Buffer) Latency(from time.Time, include func(database string) bool) []StageLatency {
	b.mu.Lock()
	intervals := slices.Clone(b.intervals)
	if n := len(intervals); n > 0 { // only the newest still changes
		intervals[n-1] = &interval{start: intervals[n-1].start, stages: maps.Clone(intervals[n-1].stages)}
	}
	b.mu.Unlock()

	out := []StageLatency{}
	for _, in := range intervals {
		if in.start.Add(intervalLength).Before(from) {
			continue
		}
		sums := map[string]StageLatency{}
		for key, l := range in.stages {
			if include(key.database) {
				sums[key.stage] = sums[key.stage].plus(l)
			}
		}
		out = slices.AppendSeq(out, maps.Values(sums))
	}
	return out
}
