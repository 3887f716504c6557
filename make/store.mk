# Storage beyond memory (docs/sizing.md). Needs Linux; memory limits need the right to make cgroups.
.PHONY: store-test faults-tiny-cache scale-test limits-test bench-footprint bench-beyond-memory bench-store
SCALE = GRATICULE_CURRENT=$(abspath bin/graticule) go test -count=1 -timeout 2h -v ./e2e/scale

store-test: build ## query cases and TCK without a page cache, more model histories, a small scale-test
	TEST_PAGE_CACHE=1 go test -count=1 -run TestEngine ./internal/testing/cases ./internal/testing/tck
	go test -count=1 -run TestStoreMatchesModel ./graphstore -seeds 12
	$(SCALE) -run LargerThanMemory -data-mib 128 -cache 8m
faults-tiny-cache: ## make faults with a page cache of 16 KiB
	NEO4J_server_memory_pagecache_size=16k $(MAKE) faults
scale-test: build ## the life of a 4 GiB database in 1 GiB of memory; needs 30 GB of disk
	$(SCALE) -run LargerThanMemory -memory-mib 1024
limits-test: build ## servers and replicas of 400 MiB, and the memory settings, under heavy writes
	$(SCALE) -skip LargerThanMemory
bench-footprint: build ## memory, restart and hub deletion: RELATIONSHIPS=10000000 ARGS=-import
	$(SCALE) -run '^$$' -bench Footprint -benchtime 1x -relationships $(or $(RELATIONSHIPS),10000000) $(ARGS)
bench-beyond-memory: build build/neo4j/ready ## reads beside Neo4j, with 4 GiB of data in 1 GiB of memory
	JARS=$(abspath build/neo4j/lib) $(SCALE) -run '^$$' -bench BesideNeo4j -benchtime 1x -memory-mib 1024 $(ARGS)
bench-store: ## cached queries and commits beside the previous release: ROUNDS=3
	rm -rf build/bench-store && mkdir -p build/bench-store
	git archive $(RELEASED_COMMIT) | tar -x -C build/bench-store
	cp cypher/storage_bench_test.go build/bench-store/cypher
	cd build/bench-store && go test -c -o ../released.test ./cypher
	rm -rf build/bench-store
	go test -c -o build/current.test ./cypher
	python3 bench/compare.py build/released.test build/current.test $(or $(ROUNDS),3) \
		-test.bench Storage -test.benchtime 250ms -test.cpu 1
