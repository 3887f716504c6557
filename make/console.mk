.PHONY: console console-lint console-test console-screenshots dashboards observability-test

build: console

console: ## bundle the web console for the next build; skipped without Node.js
	@scripts/build-console

console/node_modules/.package-lock.json: console/package-lock.json
	cd console && npm ci --include=dev --no-audit --no-fund --loglevel=error

# Folders are listed too, so that removing a file rebuilds.
console/dist/app/index.html: console/node_modules/.package-lock.json console/index.html console/vite.config.ts \
		docs/troubleshooting.md $(shell find console/src)
	cd console && npm run --silent build -- --logLevel warn

console-lint: console/node_modules/.package-lock.json ## tsc, eslint and prettier on the console
	cd console && npm run --silent typecheck && npm run --silent lint

console-test: build ## the console in Chromium against the demo
	scripts/require-program "$(or $(CHROMIUM),chromium)" chromium
	cd console && npx playwright test --project console

console-screenshots: build ## every view into build/screenshots, and the pictures in docs/images
	cd console && npx playwright test --project screenshots

dashboards: ## generate the Grafana dashboards
	go -C deploy/observability/generator run .

observability-test: build ## alert rules, and every dashboard query against a Prometheus that scrapes the demo
	scripts/require-program promtool prometheus
	go -C deploy/observability/generator test .
	promtool check config deploy/observability/prometheus/prometheus.yml
	promtool test rules deploy/observability/prometheus/alerts_test.yml
	cd console && npx playwright test --project prometheus
