package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/tempo"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

type (
	board = *dashboard.DashboardBuilder //nolint:staticcheck // its successor, schema v2, is experimental in Grafana 12
	query = *prometheus.DataqueryBuilder
)

// source refers to the data source that the variable of the same name selects.
func source(kind string) common.DataSourceRef {
	return common.DataSourceRef{Type: &kind, Uid: new("${" + kind + "}")}
}

func newBoard(uid, title string) board {
	tags := []string{"graticule"}
	//nolint:staticcheck // schema v1, see board
	return dashboard.NewDashboardBuilder(title).Uid(uid).Tags(tags).
		Refresh("30s").Time("now-1h", "now").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		Link(dashboard.NewDashboardLinkBuilder("Graticule").Type(dashboard.DashboardLinkTypeDashboards).
			Tags(tags).IncludeVars(true).KeepTime(true)).
		WithVariable(dashboard.NewDatasourceVariableBuilder("prometheus").Type("prometheus")).
		WithVariable(filter("region", "graticule_build_info")).
		WithVariable(filter("database", "graticule_applied_index"))
}

func filter(label, metric string) *dashboard.QueryVariableBuilder {
	return dashboard.NewQueryVariableBuilder(label).Datasource(source("prometheus")).
		Query(dashboard.StringOrMap{String: new("label_values(" + metric + ", " + label + ")")}).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Multi(true).IncludeAll(true).AllValue(".*")
}

func series(legend, expr string) query {
	return prometheus.NewDataqueryBuilder().Expr(expr).LegendFormat(legend).Range()
}

func chart(title, unit string, queries ...query) *timeseries.PanelBuilder {
	p := timeseries.NewPanelBuilder().Title(title).Unit(unit).Min(0).Span(12).Height(8).Datasource(source("prometheus")).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true).
			DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom))
	for i, q := range queries {
		p.WithTarget(q.RefId(string(rune('A' + i))))
	}
	return p
}

func figure(title, unit, expr string) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Unit(unit).Span(6).Height(4).Datasource(source("prometheus")).
		ColorMode(common.BigValueColorModeNone).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})).
		WithTarget(series(title, expr).RefId("A"))
}

func traces(title, condition string) *table.PanelBuilder {
	traceQL := `{resource.graticule.region =~ "${region:regex}" && span.db.namespace =~ "${database:regex}" && ` + condition + "}"
	return table.NewPanelBuilder().Title(title).Span(12).Height(10).Datasource(source("tempo")).
		WithTarget(tempo.NewDataqueryBuilder().RefId("A").QueryType("traceql").Query(traceQL).Limit(50).
			TableType(tempo.SearchTableTypeTraces))
}
