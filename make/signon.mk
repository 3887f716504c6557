.PHONY: signon-test signon-test-quick signon-test-ldap signon-bench

signon-test: build ## four drivers, the commands and Chromium against a real Keycloak and OpenLDAP (Debian)
	scripts/signon-test real
signon-test-quick: build ## the same against in-process providers, as CI runs it
	scripts/signon-test quick
signon-test-ldap: build ## only its cases of OpenLDAP: spellings, 2,000 groups, size limits and locked accounts
	scripts/signon-test ldap
signon-bench: ## what a login with a token costs, beside one with a cached password and one without authentication
	go test ./node -run '^$$' -bench Login -benchtime 3000x -count 3
