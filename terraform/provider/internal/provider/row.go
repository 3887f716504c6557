package provider

// row is a result row or a Cypher map. Its accessors return the zero value for null.
type row map[string]any

func column[T any](r row, name string) T {
	value, _ := r[name].(T)
	return value
}

func optional[T any](r row, name string) *T {
	if value, ok := r[name].(T); ok {
		return &value
	}
	return nil
}

func (r row) text(name string) string   { return column[string](r, name) }
func (r row) integer(name string) int64 { return column[int64](r, name) }
func (r row) flag(name string) bool     { return column[bool](r, name) }
func (r row) nested(name string) row    { return column[map[string]any](r, name) }

// texts never returns nil, which Terraform would take for null.
func (r row) texts(name string) []string {
	texts := []string{}
	for _, value := range column[[]any](r, name) {
		if text, ok := value.(string); ok {
			texts = append(texts, text)
		}
	}
	return texts
}
