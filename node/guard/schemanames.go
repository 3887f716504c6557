package guard

import "graticule/graph"

// schemaTokens refuses an index or constraint that would create a name against a DENY. No GRANT on names is needed:
// the privilege to change the schema includes them.
func (w *writer) schemaTokens(relationship bool, labels, properties []string) error {
	rights := w.rights.rights
	for _, name := range labels {
		if relationship && rights.Denies("create_reltype") {
			if _, known := w.Type(name); !known {
				return w.rights.refuse("Creating new relationship type")
			}
		} else if !relationship && rights.Denies("create_label") {
			if _, known := w.Label(name); !known {
				return w.rights.refuse("Creating new node label")
			}
		}
	}
	if rights.Denies("create_propertykey") {
		for _, name := range properties {
			if _, known := w.Key(name); !known {
				return w.rights.refuse("Creating new property name")
			}
		}
	}
	return nil
}

func (w *writer) constraintTokens(constraints ...graph.Constraint) error {
	for _, c := range constraints {
		err := w.schemaTokens(c.Relationship, []string{c.Label}, c.Properties)
		if err == nil && c.EnforcedLabel != "" {
			err = w.schemaTokens(false, []string{c.EnforcedLabel}, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
