package admin

import (
	"maps"
	"slices"
	"strings"

	"graticule/catalog"
	"graticule/cypher/ast"
	"graticule/graph"
	"graticule/replication"
	"graticule/status"
)

// The options of CREATE and ALTER DATABASE that make up a catalog.Policy.
const (
	optionSurvive     = "survive"
	optionAllowed     = "allowedRegions"
	optionSecondaries = "secondariesPerRegion"

	policyOptionNames = "'" + optionSurvive + "', '" + optionAllowed + "' or '" + optionSecondaries + "'"
)

// policyOption gives the proper spelling of a policy option; "" for any other key.
func policyOption(key string) string {
	for _, name := range []string{optionSurvive, optionAllowed, optionSecondaries} {
		if strings.EqualFold(key, name) {
			return name
		}
	}
	return ""
}

func invalidArgument(format string, args ...any) error {
	return status.New(status.ArgumentError, "22N04", format, args...)
}

// createPolicy reads the policy among the OPTIONS of CREATE DATABASE.
func (a *administration) createPolicy(options ast.Expr) (catalog.Policy, error) {
	given := map[string]graph.Value{}
	if m := literal(options, a.params); m.Kind() == graph.KindMap {
		for i := range m.AsMap().Len() {
			if key, v := m.AsMap().At(i); policyOption(key) != "" {
				given[policyOption(key)] = v
			}
		}
	}
	return a.withOptions(catalog.Policy{}, given)
}

// alterPolicy applies SET OPTION and REMOVE OPTION.
func (a *administration) alterPolicy(p catalog.Policy, options []ast.DatabaseOption) (catalog.Policy, error) {
	given := map[string]graph.Value{}
	for _, o := range options {
		switch name := policyOption(o.Key); {
		case name == "":
			return p, invalidArgument("There is no option '%s' that could be altered. Expected %s, %s.", o.Key, captureOptionNames, policyOptionNames)
		case o.Value != nil:
			given[name] = literal(o.Value, a.params)
		case name == optionSurvive:
			p.Survive = catalog.NoDomain
		case name == optionAllowed:
			p.AllowedRegions = nil
		default:
			p.SecondariesPerRegion = nil
		}
	}
	return a.withOptions(p, given)
}

func (a *administration) withOptions(p catalog.Policy, given map[string]graph.Value) (_ catalog.Policy, err error) {
	if len(given) == 0 {
		return p, nil
	}
	if err := a.state.Require(replication.Level2, "a placement option"); err != nil {
		return p, err
	}
	if v, ok := given[optionSurvive]; ok {
		if p.Survive = catalog.FailureDomain(strings.ToLower(textOf(v))); p.Survive.Size() < 1 {
			return p, invalidArgument("'%s' must be 'server', 'zone' or 'region', not '%s'.", optionSurvive, textOf(v))
		}
	}
	if v, ok := given[optionAllowed]; ok {
		if p.AllowedRegions, err = regionList(a.state, optionAllowed, v); err != nil {
			return p, err
		}
		if len(p.AllowedRegions) == 0 {
			return p, invalidArgument("'%s' needs at least one region. Without the option all are allowed.", optionAllowed)
		}
	}
	if v, ok := given[optionSecondaries]; ok {
		if p.SecondariesPerRegion, err = secondariesPerRegion(a.state, p, v); err != nil {
			return p, err
		}
	}
	for _, region := range slices.Sorted(maps.Keys(p.SecondariesPerRegion)) {
		if p.SecondariesPerRegion[region] > 0 && !p.Allows(region) {
			return p, invalidArgument("'%s' names region '%s', which '%s' excludes.", optionSecondaries, region, optionAllowed)
		}
	}
	return p, nil
}

// secondariesPerRegion reads a map of counts by region, or one count for each allowed region there is now.
func secondariesPerRegion(state *catalog.State, p catalog.Policy, v graph.Value) (map[string]int, error) {
	counts := graph.NewMap(0)
	if v.Kind() == graph.KindMap {
		counts = v.AsMap()
	} else {
		for _, region := range regions(state) {
			if p.Allows(region) {
				counts.Put(region, v)
			}
		}
	}
	out := map[string]int{}
	for i := range counts.Len() {
		region, n := counts.At(i)
		if n.Kind() != graph.KindInt || n.AsInt() < 0 || n.AsInt() > secondariesMax {
			return nil, invalidArgument("'%s' must be a number from 0 to %d, or a map of such numbers by region, not %s.",
				optionSecondaries, secondariesMax, textOf(v))
		}
		if err := checkRegion(state, optionSecondaries, region); err != nil {
			return nil, err
		}
		out[region] = int(n.AsInt())
	}
	return out, nil
}

// regions lists the regions that have servers.
func regions(state *catalog.State) []string {
	var all []string
	for _, srv := range state.Servers {
		all = append(all, srv.Region)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func checkRegion(state *catalog.State, argument, region string) error {
	if known := regions(state); !slices.Contains(known, region) {
		return invalidArgument("'%s' names region '%s', which has no server. The regions are '%s'.",
			argument, region, strings.Join(known, "', '"))
	}
	return nil
}

// regionListMax bounds a list of regions, which may repeat.
const regionListMax = 100

func regionList(state *catalog.State, argument string, v graph.Value) (out []string, err error) {
	notText := func(x graph.Value) bool { return x.Kind() != graph.KindString }
	if v.Kind() != graph.KindList || len(v.AsList()) > regionListMax || slices.ContainsFunc(v.AsList(), notText) {
		return nil, invalidArgument("'%s' must be a list of at most %d region names.", argument, regionListMax)
	}
	for _, x := range v.AsList() {
		if err := checkRegion(state, argument, x.AsString()); err != nil {
			return nil, err
		}
		out = append(out, x.AsString())
	}
	return out, nil
}

// policyTopology is topology for a database with a policy, which supplies the counts that the command leaves out.
func (a *administration) policyTopology(t *ast.Topology, policy catalog.Policy, p, s int) (int, int, error) {
	if policy.Survive != catalog.NoDomain {
		p = max(p, 3)
	}
	p, s, err := topology(t, a.params, p, s)
	if err != nil || len(policy.SecondariesPerRegion) == 0 {
		return p, s, err
	}
	sum := 0
	for _, n := range policy.SecondariesPerRegion {
		sum += n
	}
	switch {
	case sum > secondariesMax:
		err = invalidArgument("'%s' adds up to %d secondaries; the limit is %d.", optionSecondaries, sum, secondariesMax)
	case t != nil && t.Secondaries != nil && s != sum:
		err = invalidArgument("The topology has %d secondaries, but '%s' adds up to %d.", s, optionSecondaries, sum)
	}
	return p, sum, err
}

// shownOptions is the options column of SHOW DATABASES.
func shownOptions(d *catalog.Database) graph.Value {
	m, p := graph.NewMap(4), d.Policy
	showCapture(m, d.Capture)
	if p.Survive != catalog.NoDomain {
		m.Put(optionSurvive, graph.String(string(p.Survive)))
	}
	if len(p.AllowedRegions) > 0 {
		m.Put(optionAllowed, graph.Strings(p.AllowedRegions))
	}
	if len(p.SecondariesPerRegion) > 0 {
		counts := graph.NewMap(len(p.SecondariesPerRegion))
		for _, region := range slices.Sorted(maps.Keys(p.SecondariesPerRegion)) {
			counts.Put(region, graph.Int(int64(p.SecondariesPerRegion[region])))
		}
		m.Put(optionSecondaries, graph.MapOf(counts))
	}
	return graph.MapOf(m)
}
