.PHONY: bench-rules
bench-rules: ## reads under a privilege by property value, beside unrestricted ones
	go test ./node/guard -run '^$$' -bench OneRule -benchtime 21x
