# Comparisons with a real Neo4j. They need Maven, JDK 17 or 21, and python3.
.PHONY: interop interop-csv interop-migrate
INTEROP = PYTHONPATH=build/neo4j/python python3

build/neo4j/ready: e2e/interop/pom.xml
	mvn -q -B -f $< dependency:copy-dependencies -DoutputDirectory=$(CURDIR)/build/neo4j/lib
	python3 -m pip install -q --upgrade --target build/neo4j/python neo4j==6.4.1
	touch $@

interop: interop-csv interop-migrate ## both comparisons with a real Neo4j
interop-csv: build build/neo4j/ready ## random CSV files through both importers: SEED=1 CASES=24
	$(INTEROP) e2e/interop/csv_import.py $(or $(SEED),1) $(or $(CASES),24)
interop-migrate: build build/neo4j/ready ## migrate from Neo4j, export back, and measure the rate
	$(INTEROP) e2e/interop/migration.py 100000 1768515 go test ./cmd/graticule/migrate -run '^$$' -bench . -benchtime 2x
