# Many databases on one cluster. Needs Linux and python3.
.PHONY: bench-idle-databases

build/shards/ready:
	python3 -m pip install -q --upgrade --target build/shards neo4j==6.4.1
	touch $@

bench-idle-databases: build build/shards/ready ## CPU and memory of three servers with idle databases: DATABASES=1000
	PYTHONPATH=build/shards python3 e2e/shards/idle.py $(or $(DATABASES),1000)
