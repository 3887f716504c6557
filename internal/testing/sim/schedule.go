package sim

import (
	"errors"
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

// complete adds the defaults. It refuses unknown names and values, except that any duration may replace
// another. A negative one needs a negative one among the choices.
func (c choices) complete(a args) error {
	for name, value := range a {
		known := strings.Fields(c[name])
		if len(known) == 0 {
			return fmt.Errorf("unknown argument %q", name)
		}
		replaces := isDuration(known[0]) && isDuration(value) && (value[0] != '-' || strings.Contains(c[name], "-"))
		if !slices.Contains(known, value) && !replaces {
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
	for i, row := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		row, _, _ = strings.Cut(row, "#")
		words := strings.Fields(row)
		if len(words) == 0 {
			continue
		}
		l := line{words[0], args{}}
		for _, word := range words[1:] {
			name, value, ok := strings.Cut(word, "=")
			if _, repeated := l.args[name]; repeated || !ok {
				return s, fmt.Errorf("line %d: %q: expected NAME=VALUE, and each name once", i+1, word)
			}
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

// add refuses a step without its feature, which would do nothing and pass.
func (s *schedule) add(l line) error {
	st := steps[l.name]
	switch {
	case l.name == "world":
		return s.setWorld(l.args)
	case st == nil:
		return fmt.Errorf("unknown step %q; there are %v", l.name, slices.Sorted(maps.Keys(steps)))
	case s.world == nil:
		return fmt.Errorf("no line begins with %q before this step", "world")
	case st.needs != "" && !slices.Contains(s.world.list("features"), st.needs):
		return fmt.Errorf("the step %s needs the feature %s", l.name, st.needs)
	}
	s.steps = append(s.steps, l)
	return st.args.complete(l.args)
}

func (s *schedule) setWorld(a args) error {
	if s.world != nil {
		return errors.New("a schedule has only one world")
	}
	names, seed := a["features"], a["seed"]
	if _, err := strconv.ParseUint(seed, 10, 64); seed != "" && err != nil {
		return fmt.Errorf("seed=%s: expected a number", seed)
	}
	for _, name := range a.list("features") {
		if f := features[name]; f == nil {
			return fmt.Errorf("unknown feature %q; there are %v", name, slices.Sorted(maps.Keys(features)))
		} else if f.needs != "" && !slices.Contains(a.list("features"), f.needs) {
			return fmt.Errorf("the feature %s needs the feature %s", name, f.needs)
		}
	}
	delete(a, "features")
	delete(a, "seed")
	err := worldChoices.complete(a)
	s.world, a["features"], a["seed"] = a, names, seed
	return err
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
