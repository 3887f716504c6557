# Needs python3 with venv, and the demo's default ports.
.PHONY: docs-test
docs-test: build ## run the commands of the README, the tutorial and the recovery page
	python3 e2e/manual.py README.md docs/tutorial.md docs/recovery.md
