# Tests and linters compile as the binary does, so they test what ships and share its build cache.
export CGO_ENABLED := 0
export GOFLAGS := $(shell go env GOFLAGS) -trimpath

.PHONY: help build run test race oracle e2e differ lint fuzz ci
help:   ## list the targets
	@grep -hE '^[a-z0-9-]+: .*##' $(MAKEFILE_LIST) | sed 's/: *##/\t/'
build:  ## one static binary at bin/graticule
	go build -o bin/graticule ./cmd/graticule
run: build ## build, then run a three-region cluster on this machine
	./bin/graticule demo
# Cluster tests mostly wait for timeouts, so more run at once than there are cores, and the longest package goes first.
CORES = $(shell getconf _NPROCESSORS_ONLN)
test:   ## all tests
	go test -timeout 30m -p $$(($(CORES) + 1)) -parallel $$(($(CORES) + 2)) ./node ./...
race:   ## all tests under the race detector
	CGO_ENABLED=1 go test -race -timeout 60m ./...
lint: console-lint ## formatting, vet, linters on new code, and the released Go API
	@test -z "$$(gofmt -l .)" || { gofmt -l .; exit 1; }
	go vet ./...
	scripts/lint
fuzz:   ## damaged input for parsers and decoders: MUTATIONS=1000000 STATEMENTS=10000000 FUZZTIME=10s
	scripts/fuzz
oracle: ## play the cases of the language at a real Neo4j: ORACLE=bolt://… ORACLE25=bolt://… [ARGS="-record -only TEXT"]
	go run ./internal/testing/cases/oracle $(ARGS)
differ: ## play random statements at a real Neo4j and at the engine: ORACLE=bolt://… [SEED=1 STATEMENTS=2000 ARGS="-shrink 0"]
	go run ./internal/testing/difftest/differ -seed $(or $(SEED),1) -statements $(or $(STATEMENTS),2000) $(ARGS)
e2e: build ## the demo under the official drivers of four languages
	scripts/e2e
ci:     ## what CI runs
	.ci/run

# Targets with tools of their own, one file per area.
include $(wildcard make/*.mk)
