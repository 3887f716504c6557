package sim

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// args are the arguments of a line of a schedule.
type args map[string]string

func (a args) int(name string) int {
	n, _ := strconv.Atoi(a[name]) // parse has checked the values
	return n
}

func (a args) duration(name string) time.Duration {
	d, _ := time.ParseDuration(a[name])
	return d
}

func (a args) yes(name string) bool { return a[name] == "yes" }

func (a args) list(name string) []string {
	return strings.FieldsFunc(a[name], func(r rune) bool { return r == ',' })
}

// choices lists the values of each argument, separated by blanks. The first is the default, and one that is repeated is
// drawn more often.
type choices map[string]string

func (c choices) draw(random *rand.Rand) args {
	a := args{}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		a[name] = pick(random, strings.Fields(c[name]))
	}
	return a
}

// complete adds the defaults. It refuses unknown names and values, except that any duration may replace another.
func (c choices) complete(a args) error {
	for name, value := range a {
		known := strings.Fields(c[name])
		if len(known) == 0 {
			return fmt.Errorf("unknown argument %q", name)
		}
		if !slices.Contains(known, value) && (!isDuration(known[0]) || !isDuration(value)) {
			return fmt.Errorf("%s=%s: expected one of %v", name, value, slices.Compact(known))
		}
	}
	for name, values := range c {
		if a[name] == "" {
			a[name] = strings.Fields(values)[0]
		}
	}
	return nil
}

func isDuration(text string) bool {
	_, err := time.ParseDuration(text)
	return err == nil && text != "0"
}

func pick[T any](random *rand.Rand, all []T) T { return all[random.IntN(len(all))] }

type line struct {
	name string
	args args
}

func (l line) String() string {
	words := []string{l.name}
	for _, name := range slices.Sorted(maps.Keys(l.args)) {
		if l.args[name] != "" {
			words = append(words, name+"="+l.args[name])
		}
	}
	return strings.Join(words, " ")
}

type schedule struct {
	world args
	steps []line
}

func (s schedule) String() string {
	var text strings.Builder
	for _, l := range append([]line{{"world", s.world}}, s.steps...) {
		fmt.Fprintln(&text, l)
	}
	return text.String()
}

// parse reads what String writes. A # begins a comment.
func parse(text string) (s schedule, _ error) {
	for i, row := range strings.Split(text, "\n") {
		row, _, _ = strings.Cut(row, "#")
		words := strings.Fields(row)
		if len(words) == 0 {
			continue
		}
		l := line{words[0], args{}}
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			l.args[name] = value
		}
		if err := s.add(l); err != nil {
			return s, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if s.world == nil {
		return s, fmt.Errorf("no line begins with %q", "world")
	}
	return s, nil
}

func (s *schedule) add(l line) error {
	if l.name == "world" {
		names, seed := l.args["features"], l.args["seed"]
		for _, name := range l.args.list("features") {
			if features[name] == nil {
				return fmt.Errorf("unknown feature %q", name)
			}
		}
		delete(l.args, "features")
		delete(l.args, "seed")
		err := worldChoices.complete(l.args)
		s.world, l.args["features"], l.args["seed"] = l.args, names, seed
		return err
	}
	if steps[l.name] == nil {
		return fmt.Errorf("unknown step %q", l.name)
	}
	s.steps = append(s.steps, l)
	return steps[l.name].args.complete(l.args)
}

// stepsPerSchedule is small: most faults take two or three steps, and short schedules shrink quickly.
const stepsPerSchedule = 6

// draw returns the schedule of a seed. Each run has only some features and some kinds of steps, so that those meet often.
func draw(seed uint64) schedule {
	random := rand.New(rand.NewPCG(seed, 0))
	s := schedule{world: worldChoices.draw(random)}
	var on []string
	for _, name := range slices.Sorted(maps.Keys(features)) {
		if f := features[name]; random.IntN(100) < f.percent && (f.needs == "" || slices.Contains(on, f.needs)) {
			on = append(on, name)
		}
	}
	s.world["features"], s.world["seed"] = strings.Join(on, ","), fmt.Sprint(seed)
	var kinds []string
	for len(kinds) == 0 {
		for _, name := range slices.Sorted(maps.Keys(steps)) {
			if st := steps[name]; random.IntN(3) == 0 && (st.needs == "" || slices.Contains(on, st.needs)) {
				kinds = append(kinds, slices.Repeat([]string{name}, st.weight)...)
			}
		}
	}
	for range stepsPerSchedule {
		name := pick(random, kinds)
		s.steps = append(s.steps, line{name, steps[name].args.draw(random)})
	}
	return s
}
