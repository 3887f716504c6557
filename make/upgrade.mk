# The releases, built from the Git history. A shallow clone needs `git fetch --unshallow` first.
# RELEASES lists them in the order of their format levels, 1 to 3; benchmarks compare with the first.
RELEASES := aff88db be2a42f e409760e
RELEASED_COMMIT := $(firstword $(RELEASES))
RELEASED_BINARY ?= build/graticule-$(RELEASED_COMMIT)
CURRENT_BINARY = GRATICULE_CURRENT=$(abspath bin/graticule)

.PHONY: upgrade-test bench-contention bench-commits
upgrade-test: build $(RELEASES:%=build/graticule-%) ## upgrade a cluster of each release under load
	level=0; for release in $(RELEASES); do level=$$((level + 1)); \
		GRATICULE_RELEASED=$(abspath build)/graticule-$$release GRATICULE_RELEASED_LEVEL=$$level $(CURRENT_BINARY) \
		go test -count=1 -timeout 15m -v ./e2e/upgrade || exit; done
bench-contention: build $(RELEASED_BINARY) ## time bulk statements alone and beside a small writer
	GRATICULE_RELEASED=$(abspath $(RELEASED_BINARY)) $(CURRENT_BINARY) \
		go test -run '^$$' -bench Contention -benchtime 5x -timeout 30m ./e2e/upgrade
bench-commits: build build/graticule-$(lastword $(RELEASES)) ## rates of small commits against the last release
	GRATICULE_RELEASED=$(abspath build/graticule-$(lastword $(RELEASES))) $(CURRENT_BINARY) \
		go test -run '^$$' -bench Commits -benchtime 15x -timeout 30m ./e2e/upgrade

$(RELEASES:%=build/graticule-%): build/graticule-%:
	rm -rf $@.src && mkdir -p $@.src
	git archive -o $@.src/source.tar $*
	cd $@.src && tar -xf source.tar && CGO_ENABLED=0 go build -trimpath -buildvcs=false -o $(abspath $@) ./cmd/graticule
	rm -rf $@.src
