package node

import (
	"errors"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/node/internal/admin"
	"graticule/node/internal/auth"
	"graticule/status"
)

const configColumns = "(name :: STRING, description :: STRING, value :: STRING, dynamic :: BOOLEAN, defaultValue :: STRING, startupValue :: STRING, explicitlySet :: BOOLEAN, validValues :: STRING)"

// settingProcedures are those about the settings of this server.
func (n *Node) settingProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		exec.Declare("DBMS", "dbms.clientConfig() :: "+configColumns, "The settings that clients look at.", func(*exec.ProcedureContext, []graph.Value) ([][]graph.Value, error) {
			return n.clientConfig(), nil
		}).OnSystem(),
		exec.Declare("DBMS", "dbms.listConfig(searchString =  :: STRING) :: "+configColumns, "The settings of this server whose names hold the text.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			search := ""
			if a[0].Kind() == graph.KindString {
				search = strings.ToLower(a[0].AsString())
			}
			var rows [][]graph.Value
			for _, x := range n.now().Settings {
				if strings.Contains(strings.ToLower(x.Name), search) && !c.Server.(admin.Caller).Grants().Set.DeniesOn("show_setting", "SETTING", x.Name) {
					rows = append(rows, configRow(x))
				}
			}
			admin.SortByFirst(rows)
			return rows, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.setConfigValue(setting :: STRING, value :: STRING)", "Changes a setting of this server until it stops; an empty value brings the default back.", func(_ *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			if err := n.setConfig(fn.ToText(a[0]), fn.ToText(a[1])); err != nil {
				return nil, status.New(status.ProcedureCallFailed, "50N42", "Failed to invoke procedure `dbms.setConfigValue`: Caused by: java.lang.IllegalArgumentException: %v", err)
			}
			return nil, nil
		}).ForAdmins(),
		exec.Declare("DBMS", "dbms.checkConfigValue(setting :: STRING, value :: STRING) :: (valid :: BOOLEAN, message :: STRING)", "Tells whether a setting may have a value, and whether that takes a restart.", func(_ *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
			x, _, err := n.changed(fn.ToText(a[0]), fn.ToText(a[1]))
			message := ""
			switch {
			case err != nil:
				message = err.Error()
			case !x.Live:
				message = "requires restart"
			}
			return [][]graph.Value{{graph.Bool(err == nil), graph.String(message)}}, nil
		}).ForAdmins(),
	}
}

// now gives the settings as they are at this moment; nobody changes what it gives.
func (n *Node) now() *Config { return n.live.Load() }

// setConfig changes a setting of the running server.
func (n *Node) setConfig(name, value string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	x, cfg, err := n.changed(name, value)
	if err != nil {
		return err
	}
	if !x.Live {
		return errors.New("Setting '" + name + "' is not dynamic and can not be changed at runtime")
	}
	if err := n.auth.Configure(cfg.SignOn); err != nil {
		return err
	}
	n.live.Store(cfg)
	n.local.Log.Info("setting changed", "name", name, "value", x.Value)
	return nil
}

// changed gives the settings as they would be with another value of one, and that one.
func (n *Node) changed(name, value string) (*Setting, *Config, error) {
	cfg := *n.now()
	i := slices.IndexFunc(cfg.Settings, func(x Setting) bool { return x.Name == name })
	if i < 0 {
		return nil, nil, errors.New("Setting `" + name + "` not found")
	}
	cfg.Settings = slices.Clone(cfg.Settings)
	x := &cfg.Settings[i]
	if x.Value, x.Explicit = strings.TrimSpace(value), true; x.Value == "" {
		x.Value, x.Explicit = x.Default, false
	}
	if x.Read != nil {
		if err := x.Read(&cfg, x.Value); err != nil {
			return nil, nil, errors.New("Failed to validate '" + value + "' for '" + name + "': " + err.Error())
		}
	}
	if err := cfg.SignOn.Validate(); err != nil && strings.HasPrefix(name, "dbms.security.") {
		return nil, nil, errors.New("Failed to validate '" + ShownValue(value) + "' for '" + name + "': " + err.Error())
	}
	x.Value = ShownValue(x.Value)
	cfg = cfg.withDefaults()
	return x, &cfg, nil
}

func configRow(x Setting) []graph.Value {
	s := graph.String
	return []graph.Value{s(x.Name), s(x.Description), s(x.Value), graph.Bool(x.Live), s(x.Default), s(x.Started), graph.Bool(x.Explicit), s(x.Valid)}
}

// clientConfig gives the settings that Browser and cypher-shell ask for.
func (n *Node) clientConfig() [][]graph.Value {
	auth := "true"
	if n.cfg.NoAuth {
		auth = "false"
	}
	state, _ := n.local.Catalog.State()
	rows := [][]graph.Value{}
	for _, x := range []Setting{
		{Name: "browser.post_connect_cmd", Description: "Commands that Browser runs when it has connected."},
		{Name: "browser.remote_content_hostname_whitelist", Description: "Hosts that Browser may fetch guides from.", Value: "localhost", Default: "localhost"},
		{Name: "client.allow_telemetry", Description: "Whether clients may send data about their use to anybody.", Value: "false", Default: "false"},
		{Name: "dbms.default_database", Description: "The database of sessions that name none.", Value: state.Default, Default: "neo4j"},
		{Name: "dbms.security.auth_enabled", Description: "Whether a login is needed.", Value: auth, Default: "true", Explicit: n.cfg.NoAuth},
	} {
		x.Started = x.Value
		rows = append(rows, configRow(x))
	}
	return rows
}

// showSettings gives the rows of SHOW SETTINGS.
func (n *Node) showSettings(g *auth.Grants, wanted []string) [][]graph.Value {
	var rows [][]graph.Value
	for _, s := range n.now().Settings {
		if len(wanted) > 0 && !slices.Contains(wanted, s.Name) || g.Set != nil && !g.Set.On("show_setting", "SETTING", s.Name) {
			continue
		}
		rows = append(rows, []graph.Value{graph.String(s.Name), graph.String(s.Value), graph.Bool(s.Live), graph.String(s.Default), graph.String(s.Description), graph.String(s.Started), graph.Bool(s.Explicit), graph.String(s.Valid), graph.False})
	}
	admin.SortByFirst(rows)
	return rows
}
