package main

import "fmt"

// db applies the database filter.
func db(metric string) string { return metric + `{database=~"$database"}` }

// located applies the region filter and adds the labels region and server, which only graticule_build_info has.
func located(expr string) string {
	return expr + ` * on (instance) group_left (region, server) ` +
		`max by (instance, region, server) (graticule_build_info{region=~"$region"})`
}

func rateBy(labels, counter string) string {
	return fmt.Sprintf("sum by (%s) (%s)", labels, located("rate("+counter+"[$__rate_interval])"))
}

func maxBy(labels, gauge string) string {
	return fmt.Sprintf("max by (%s) (%s)", labels, located(gauge))
}

// percentiles returns the median, and the 99th percentile with exemplars.
func percentiles(label, buckets string) []query {
	rates := rateBy("le, "+label, buckets)
	return []query{
		series("p99 {{"+label+"}}", "histogram_quantile(0.99, "+rates+")").Exemplar(true),
		series("p50 {{"+label+"}}", "histogram_quantile(0.5, "+rates+")"),
	}
}
