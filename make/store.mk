# Storage beyond memory (docs/sizing.md). Needs Linux.
.PHONY: store-test faults-tiny-cache scale-test bench-footprint
SCALE = GRATICULE_CURRENT=$(abspath bin/graticule) go test -count=1 -timeout 2h -v ./e2e/scale

store-test: build ## query cases and TCK without a page cache, more model histories, a small scale-test
	TEST_PAGE_CACHE=1 go test -count=1 -run TestEngine ./internal/testing/cases ./internal/testing/tck
	go test -count=1 -run TestStoreMatchesModel ./graphstore -seeds 12
	$(SCALE) -data-mib 128 -cache 8m
faults-tiny-cache: ## make faults with a page cache of 16 KiB
	NEO4J_server_memory_pagecache_size=16k $(MAKE) faults
scale-test: build ## the life of a 4 GiB database in 1 GiB of memory; needs 40 GB of disk
	$(SCALE)
bench-footprint: build ## memory, restart and hub deletion: RELATIONSHIPS=10000000 ARGS=-import
	$(SCALE) -run '^$$' -bench Footprint -benchtime 1x -relationships $(or $(RELATIONSHIPS),10000000) $(ARGS)
