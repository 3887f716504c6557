SIM = go test $(SIM_BUILD) ./internal/testing/sim -count=1 -timeout 0 -v -run '^TestSimulation$$' -args -failures "$(CURDIR)/build/sim"

.PHONY: sim sim-race
sim: ## random schedules at simulated clusters: [SEED=1 RUNS=100 WITH=text SHRINK=false], or SCHEDULE=file [LOG=1 SHRINK=true]
	$(SIM) -seed $(or $(SEED),1) -runs $(or $(RUNS),$(if $(SCHEDULE),1,100)) -with "$$WITH" \
		-shrink=$(or $(SHRINK),$(if $(SCHEDULE),false,true)) \
		$(if $(SCHEDULE),-schedule "$(if $(filter /%,$(firstword $(SCHEDULE))),,$(CURDIR)/)$$SCHEDULE") $(if $(LOG),-log) $(ARGS)
sim-race: ## the same under the race detector, which takes six times as long: [SEED=1 RUNS=4]
	$(MAKE) sim CGO_ENABLED=1 SIM_BUILD=-race RUNS=$(or $(RUNS),4)
