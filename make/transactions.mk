# The transaction path under load.
.PHONY: overload-test bench-speed

build/overload/ready:
	python3 -m pip install -q --upgrade --target build/overload neo4j==6.4.1
	touch $@

overload-test: build build/overload/ready ## three servers of 512 MiB at three times their capacity: DURATION=300 IDLE=5000
	PYTHONPATH=build/overload python3 e2e/overload.py $(or $(DURATION),300) $(or $(IDLE),5000)
bench-speed: build build/neo4j/ready ## point reads and commits beside Neo4j and a TCP echo: WARM=100s ROUNDS=5
	go build -o build/echo ./bench/echo
	$(INTEROP) e2e/interop/speed.py build/echo $(or $(WARM),100s) $(or $(ROUNDS),5)
