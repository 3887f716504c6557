.PHONY: e2e-balancer routing-cases
e2e-balancer: build ## the drivers' tours through HAProxy, with backends that host no database
	E2E_BALANCER=1 scripts/e2e
routing-cases: ## every case of the language through server-side routing
	CASES_ALL=1 go test -count=1 -run TestCasesThroughAGateway ./node
