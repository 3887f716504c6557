# Change data capture (docs/cdc.md). Needs Node.js.
.PHONY: cdc-test bench-cdc

build/cdc/ready:
	npm install --prefix build/cdc --no-audit --no-fund --loglevel=error \
		@neo4j/graphql@7.6.3 graphql@16.11.0 neo4j-driver@5.28.1 bolt44@npm:neo4j-driver@4.4.11
	touch $@

cdc-test: build build/cdc/ready ## GraphQL subscriptions across a killed leader, and the Kafka connector's statements over Bolt 4.4
	node e2e/cdc/clients.mjs

bench-cdc: ## events a second through graticule cdc
	go test ./cmd/graticule/cdc -run '^$$' -bench Follow -benchtime 3x
