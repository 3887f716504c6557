package config

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"

	"graticule/node"
)

// The classes of a name.
const (
	honoured    = "honoured"
	aliased     = "alias"
	irrelevant  = "irrelevant"
	unsupported = "unsupported"
	unknownName = "unknown"
)

const strictValidation = "server.config.strict_validation.enabled"

// A finding says what became of one assignment. One of level Error stops a first start.
type finding struct {
	level               slog.Level
	class, origin, text string
}

// inspection is the result of reading all sources.
type inspection struct {
	cfg      node.Config
	findings []finding
	given    map[string]string     // by the setting's current name
	from     map[string]assignment // what gave it
}

func (in *inspection) note(level slog.Level, class string, a assignment, format string, args ...any) {
	in.findings = append(in.findings, finding{level, class, a.origin, fmt.Sprintf(format, args...)})
}

// on tells whether a boolean setting was given as true.
func (in *inspection) on(name string) bool {
	on, _ := strconv.ParseBool(strings.ToLower(in.given[name])) // its kind reports a wrong value
	return on
}

// inspect reads all sources. The error names every value that cannot be read.
func inspect(s Sources) (*inspection, error) {
	in := &inspection{given: map[string]string{}, from: map[string]assignment{}}
	all, err := s.assignments()
	if err == nil {
		err = initialUser(&in.cfg, s.Env)
	}
	if err != nil {
		return in, err
	}
	table := append(settings(), oidcTable(all)...)
	kinds := map[string]kind{}
	for _, a := range in.strongest(all) {
		st, ok := lookup(table, a)
		if !ok {
			in.noteForeign(table, a)
			continue
		}
		if old, twice := in.from[st.name]; twice {
			if aliasRank(st.name, a) > aliasRank(st.name, old) {
				a, old = old, a
			}
			in.note(slog.LevelInfo, aliased, old, "%s is overridden by %s", old.name, a.name)
		}
		in.from[st.name], kinds[st.name] = a, st.kind
	}
	if err := blockNetworks(&in.cfg, privateNetworks); err != nil { // unset is not empty
		return in, err
	}
	in.cfg.QueryLog.Parameters, in.cfg.DefaultTopologyForAll = true, true
	in.cfg.Routing.RemoteFailoverTimeout = remoteFailoverTimeout
	var bad []string
	for _, name := range slices.Sorted(maps.Keys(in.from)) {
		if err := in.read(s, name, kinds[name]); err != nil {
			bad = append(bad, fmt.Sprintf("setting %s: %v (%s)", name, err, in.from[name].origin))
		}
	}
	if len(bad) > 0 {
		return in, errors.New(strings.Join(bad, "; "))
	}
	if err := policies(&in.cfg, in.given); err != nil {
		return in, err
	}
	in.policyFiles()
	in.discoveryPort()
	defaultHosts(&in.cfg, in.given)
	in.raftHost()
	in.noteIdleProviders()
	for i, f := range in.findings {
		// Variables in capitals are no settings: Kubernetes adds NEO4J_SERVICE_HOST for a service of that name.
		if f.class == unknownName && in.on(strictValidation) && f.origin != strings.ToUpper(f.origin) {
			in.findings[i].level = slog.LevelError
			in.findings[i].text += " (an error with " + strictValidation + ")"
		}
	}
	in.list(table)
	return in, nil
}

// strongest keeps the last assignment of each name.
func (in *inspection) strongest(all []assignment) []assignment {
	var out []assignment
	at := map[string]int{}
	for _, a := range all {
		key := strings.ReplaceAll(a.name, "_", ".")
		i, twice := at[key]
		if !twice || !a.matches(out[i].name) && !out[i].matches(a.name) {
			at[key], out = len(out), append(out, a)
			continue
		}
		repeatable := strings.HasSuffix(a.name, ".jvm.additional")
		if strings.HasPrefix(a.origin, "configuration") && a.value != out[i].value && !repeatable {
			in.note(slog.LevelWarn, "repeated", a, "%s replaces the value of %s", a.name, out[i].origin)
		}
		out[i] = a
	}
	return out
}

// lookup finds the setting that a assigns, by its name, an alias or its family.
func lookup(table []setting, a assignment) (setting, bool) {
	for _, st := range table {
		if a.matches(st.name) {
			return st, true
		}
	}
	for _, st := range table {
		if aliasRank(st.name, a) > 0 {
			return st, true
		}
	}
	for _, f := range families() {
		if a.matches(f.prefix + ".*") {
			member := a.name[len(f.prefix)+1:]
			return setting{name: f.prefix + "." + member, kind: f.kind(member)}, true
		}
	}
	return setting{}, false
}

// read resolves the value of a setting and puts it into the Config.
func (in *inspection) read(s Sources, name string, k kind) (err error) {
	a := in.from[name]
	value := strings.TrimSpace(a.value)
	switch {
	case a.indirect:
		value, err = readSecret(value)
	case isCommand(value) && s.ExpandCommands:
		value, err = expand(value, s.Env)
	case isCommand(value):
		in.note(slog.LevelError, unsupported, a, "the value of %s is a command: pass --expand-commands to run it", name)
	}
	if err != nil {
		return err
	}
	value = strings.TrimSpace(value)
	in.given[name] = value
	if k.read == nil && k.valid == aBoolean && value != "" {
		k = boolean(func(*node.Config) *bool { return new(bool) })
	}
	if k.read != nil {
		if err := k.read(&in.cfg, value); err != nil {
			return err
		}
	}
	if secret(name) || a.indirect {
		value = "*****"
	}
	value = node.ShownValue(value)
	if strings.Contains(value, " #") || strings.HasPrefix(value, `"`) && !strings.HasSuffix(name, "group_to_role_mapping") {
		in.note(slog.LevelWarn, honoured, a, "quotes and a trailing # comment are part of the value of %s", name)
	}
	if a.matches(name) {
		in.note(slog.LevelDebug, honoured, a, "%s=%s", name, value)
	} else {
		in.note(slog.LevelInfo, aliased, a, "%s is read as %s=%s", a.name, name, value)
	}
	return nil
}

// noteForeign classes a name that is no setting here.
func (in *inspection) noteForeign(table []setting, a assignment) {
	switch g, harmless := foreignGroupOf(a); {
	case g == nil:
		name, known := a.name, map[string]bool{}
		for _, st := range table {
			if a.variable {
				name, st.name = a.origin, envName("NEO4J_", st.name)
			}
			known[st.name] = true
		}
		in.note(slog.LevelWarn, unknownName, a, "%s", unknown(name, known))
	case harmless:
		in.note(slog.LevelDebug, irrelevant, a, "%s=%s asks for nothing that this server lacks", a.name, a.value)
	case g.level == slog.LevelDebug:
		in.note(g.level, irrelevant, a, "%s has no effect. %s", a.name, g.advice)
	default:
		in.note(g.level, unsupported, a, "%s is not supported. %s", a.name, g.advice)
	}
}

// list fills in what SHOW SETTINGS gives.
func (in *inspection) list(table []setting) {
	for _, st := range table {
		value, explicit := in.given[st.name]
		if !explicit {
			value = st.initial
		}
		if secret(st.name) && value != "" {
			value = "*****"
		}
		value = node.ShownValue(value)
		in.cfg.Settings = append(in.cfg.Settings, node.Setting{
			Name: st.name, Value: value, Started: value, Default: st.initial, Valid: st.valid,
			Description: st.description, Explicit: explicit, Live: st.live, Read: st.read,
		})
	}
}
