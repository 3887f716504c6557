# Needs python3 with venv, and the demo's default ports.
.PHONY: docs-test
docs-test: build ## run the commands of the README and the tutorial
	python3 e2e/manual.py README.md docs/tutorial.md
