// Package propertyrule gives meaning to the FOR pattern of a privilege. Compile fixes a parsed pattern's value and
// returns what the catalog stores; a Predicate tests property values against that. Everything is pure.
package propertyrule
