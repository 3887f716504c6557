# Archives and standby databases against a real S3 server (docs/fault-testing.md). Needs Go, python3 and micromamba.
.PHONY: faults-archive faults-standby faults-archive-large bench-archive
WEED ?= build/seaweedfs-4.18/bin/weed
ARCHIVE_FAULTS = go run ./e2e/faults -weed $(abspath $(WEED)) -seed $(or $(SEED),1) -port $(or $(FAULTS_PORT),21000) $(ARGS)

faults-archive: build $(WEED) ## operator faults and bucket outages, then 50 restores to random commits: SEED=1
	$(ARCHIVE_FAULTS) -clients 3 -steps 0 archive
faults-standby: build $(WEED) ## two clusters under load: a switchover and back, then a failover
	$(ARCHIVE_FAULTS) standby
faults-archive-large: build $(WEED) ## archive and restore 4 GiB within 1 GiB of memory (Linux, 15 GB of disk)
	$(ARCHIVE_FAULTS) -megabytes 4096 archive-large
bench-archive: build $(WEED) ## latency to the bucket and the standby, the cost of archiving, the speed of replay
	$(ARCHIVE_FAULTS) -clients 32 archive-figures

build/seaweedfs-4.18/bin/weed:
	micromamba create -q -y -p $(abspath build/seaweedfs-4.18) -c conda-forge seaweedfs=4.18
