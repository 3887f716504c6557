package sim

import (
	"maps"
	"slices"
	"strings"
)

// shrink returns a smaller schedule for which fails still holds. A simpler world may need fewer steps, and fewer steps
// a simpler world, so it goes on until neither changes.
func shrink(s schedule, fails func(schedule) bool) schedule {
	tried := map[string]bool{}
	failsIfNew := func(s schedule) bool {
		known := tried[s.String()]
		tried[s.String()] = true
		return !known && fails(s)
	}
	for before := ""; before != s.String(); {
		before = s.String()
		s = simplifyWorld(dropSteps(s, failsIfNew), failsIfNew)
	}
	return s
}

func dropSteps(s schedule, fails func(schedule) bool) schedule {
	for size := max(len(s.steps)/2, 1); size > 0; size /= 2 {
		for at := len(s.steps) - size; at >= 0; at -= size {
			if smaller := (schedule{s.world, slices.Delete(slices.Clone(s.steps), at, at+size)}); fails(smaller) {
				s = smaller
			}
		}
	}
	return s
}

// simplifyWorld drops features, and then tries the default of each of the world's arguments.
func simplifyWorld(s schedule, fails func(schedule) bool) schedule {
	try := func(name, value string) {
		world := maps.Clone(s.world)
		if world[name] = value; s.world[name] != value && fails(schedule{world, s.steps}) {
			s.world = world
		}
	}
	for _, name := range slices.Backward(s.world.list("features")) {
		rest := slices.DeleteFunc(s.world.list("features"), func(other string) bool { return other == name })
		needed := slices.ContainsFunc(rest, func(other string) bool { return features[other].needs == name }) ||
			slices.ContainsFunc(s.steps, func(l line) bool { return steps[l.name].needs == name })
		if !needed {
			try("features", strings.Join(rest, ","))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(worldChoices)) {
		try(name, strings.Fields(worldChoices[name])[0])
	}
	return s
}
