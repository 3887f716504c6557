# Composite databases, and many databases on one cluster. Needs Linux and python3.
.PHONY: shards-test bank-test shards-drivers spark-test bench-shards bench-idle-databases
SHARDS = PYTHONPATH=build/shards python3

build/shards/ready:
	python3 -m pip install -q --upgrade --target build/shards neo4j==6.4.1
	touch $@
build/spark/ready: e2e/shards/spark/pom.xml
	rm -rf build/spark
	mvn -q -B -f $< org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies
	touch $@

shards-test: build build/shards/ready ## shards beyond one disk, moved under load, and with frozen regions: ONLY=move
	$(SHARDS) e2e/shards/operate.py $(ONLY)
bank-test: build build/shards/ready ## examples/bank under kills, moves and a split: TRANSFERS=10000 SEED=1
	$(SHARDS) e2e/shards/transfers.py $(or $(TRANSFERS),10000) $(or $(SEED),1)
shards-drivers: build ## a composite under the four official drivers, through neo4j:// and through HAProxy
	E2E_SHARDS=1 E2E_ONLY="python javascript go java" scripts/e2e
	E2E_SHARDS=1 E2E_ONLY="python javascript go java" E2E_BALANCER=1 scripts/e2e
spark-test: build build/shards/ready build/spark/ready ## Spark reads all shards from secondaries and writes back (JDK 17, Maven)
	$(SHARDS) e2e/shards/spark_job.py
bench-shards: build build/shards/ready ## commits, fan-outs and joins through a composite at 40/80/120 ms: ONLY=latency
	$(SHARDS) e2e/shards/bench.py $(ONLY)
bench-idle-databases: build build/shards/ready ## CPU and memory of three servers with idle databases: DATABASES=1000
	$(SHARDS) e2e/shards/idle.py $(or $(DATABASES),1000)
