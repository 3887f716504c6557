# Self-healing on real processes (docs/self-healing.md).
.PHONY: healing-test
healing-test: build ## lose a server and a region of nine, then seeded sequences of faults: SEQUENCES=30
	$(FAULTS) -clients 3 region-loss
	for seed in $$(seq $(or $(SEQUENCES),30)); do $(FAULTS) -seed $$seed -clients 2 churn || exit; done
