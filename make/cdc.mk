# Change data capture (docs/cdc.md). Needs Node.js.
.PHONY: cdc-test bench-cdc

build/cdc/ready:
	npm install --prefix build/cdc --no-audit --no-fund --loglevel=error \
		@neo4j/graphql@7.6.3 graphql@16.11.0 neo4j-driver@5.28.1 bolt44@npm:neo4j-driver@4.4.11
	touch $@

cdc-test: build build/cdc/ready ## GraphQL subscriptions across a killed leader, and the Kafka connector's statements over Bolt 4.4
	node e2e/cdc/clients.mjs

bench-cdc: build ## what capture costs commits, and how fast changes are read
	go test ./node -run '^$$' -bench 'CaptureCommits/(create|update)' -benchtime 10000x
	go test ./node -run '^$$' -bench CaptureCommits/hot -benchtime 640x
	go test ./node -run '^$$' -bench CaptureReads
	$(SCALE) -run '^$$' -bench ChangesThroughTheCommand -benchtime 3x
