# The previous release, built from the Git history. A shallow clone needs `git fetch --unshallow` first.
RELEASED_COMMIT := aff88db
RELEASED_BINARY ?= build/graticule-$(RELEASED_COMMIT)
UPGRADE_BINARIES = GRATICULE_RELEASED=$(abspath $(RELEASED_BINARY)) GRATICULE_CURRENT=$(abspath bin/graticule)

.PHONY: upgrade-test bench-contention
upgrade-test: build $(RELEASED_BINARY) ## upgrade a cluster of the previous release under load
	$(UPGRADE_BINARIES) go test -count=1 -timeout 15m -v ./e2e/upgrade
bench-contention: build $(RELEASED_BINARY) ## time bulk statements alone and beside a small writer
	$(UPGRADE_BINARIES) go test -run '^$$' -bench Contention -benchtime 5x -timeout 30m ./e2e/upgrade

build/graticule-$(RELEASED_COMMIT):
	rm -rf $@.src && mkdir -p $@.src
	git archive -o $@.src/source.tar $(RELEASED_COMMIT)
	cd $@.src && tar -xf source.tar && CGO_ENABLED=0 go build -trimpath -buildvcs=false -o $(abspath $@) ./cmd/graticule
	rm -rf $@.src
