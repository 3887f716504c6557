# Real networks and disks (docs/network.md). Needs Linux, root, python3, iproute2, nftables and xfsprogs.
.PHONY: network-test
network-test: build build/graticule-e409760e ## new addresses, bad links and power cuts in namespaces: CASES="mtu hung"
	python3 -m pip install -q --upgrade --target build/network neo4j==6.4.1
	PYTHONPATH=build/network python3 -B e2e/network/run.py bin/graticule build/graticule-e409760e $(CASES)
