.PHONY: gds-test bench-analytics
gds-test: build ## the demo under both versions of the official graphdatascience client
	E2E_ONLY=gds scripts/e2e

BENCH ?= algorithms
bench-analytics: build/bench-analytics/done ## BENCH=algorithms|more_algorithms|path_counts|tag_classes|isolation ARGS=…; see docs/analytics-benchmarks.md
	OMP_WAIT_POLICY=passive build/bench-analytics/bin/python bench/analytics/$(BENCH).py $(ARGS)

build/bench-analytics/done:
	python3 -m venv $(@D)
	$(@D)/bin/pip -q --disable-pip-version-check install neo4j==5.28.8 kuzu==0.11.3 networkit==11.3
	touch $@
