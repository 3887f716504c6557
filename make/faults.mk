# Fault injection on real processes (docs/fault-testing.md). Needs Go and python3.
.PHONY: faults faults-short faults-catch-up
FAULTS = go run ./e2e/faults -seed $(or $(SEED),1) -port $(or $(FAULTS_PORT),21000)

faults-short: build ## every kind of fault once, strict reads, relays and a slow store copy: SEED=1
	$(FAULTS) -timeout 10m reads slow-copy relay history
faults: build ## 50,000 strict reads, and 50,000 transactions under 100 faults with three and five voters: SEED=1
	$(FAULTS) -clients 16 -reads 50000 reads slow-copy relay local-load
	$(FAULTS) -clients 32 -reads 5000 -faults 30 -transactions 10000 -wan reads history
	$(FAULTS) -clients 24 -faults 40 -transactions 25000 history
	$(FAULTS) -clients 24 -faults 30 -transactions 15000 -voters 5 history
faults-catch-up: build ## a secondary 200 ms away loads 1.1 GB on the demo and is killed midway
	$(FAULTS) catch-up
