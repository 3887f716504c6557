# scripts/lint appends the released files to linters.exclusions, which must stay the last section.
version: "2"
run:
  relative-path-mode: gitroot
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
linters:
  default: standard
  exclusions:
    presets: [std-error-handling]
