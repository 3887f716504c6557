# Fault injection on real processes (docs/fault-testing.md). Needs Go and python3.
.PHONY: faults faults-short faults-catch-up faults-operator faults-disk-trouble
FAULTS = go run ./e2e/faults -seed $(or $(SEED),1) -port $(or $(FAULTS_PORT),21000)

faults-short: build ## every kind of fault once, strict reads, relays and a slow store copy: SEED=1
	$(FAULTS) -timeout 10m reads slow-copy relay history
	$(FAULTS) -timeout 10m -clients 3 -steps 0 operator
faults: build ## 50,000 strict reads, and 50,000 transactions under 100 faults with three and five voters: SEED=1
	$(FAULTS) -clients 16 -reads 50000 reads slow-copy relay local-load
	$(FAULTS) -clients 32 -reads 5000 -faults 30 -transactions 10000 -wan reads history
	$(FAULTS) -clients 24 -faults 40 -transactions 25000 history
	$(FAULTS) -clients 24 -faults 30 -transactions 15000 -voters 5 history
	$(MAKE) faults-operator SEQUENCES=10
faults-operator: build ## seeded sequences of administration commands and disk faults: SEED=1 SEQUENCES=100
	go build -o build/faults ./e2e/faults
	first=$(or $(SEED),1); for seed in $$(seq $$first $$((first + $(or $(SEQUENCES),100) - 1))); do \
		build/faults -port $(or $(FAULTS_PORT),21000) -seed $$seed -clients 3 $(ARGS) operator || exit; done
faults-disk-trouble: build ## on the demo with 1 GB, the leader's table is damaged and a follower's disk fills (root)
	$(FAULTS) $(ARGS) disk-trouble
faults-catch-up: build ## a secondary 200 ms away loads 1.1 GB on the demo and is killed midway
	$(FAULTS) catch-up
