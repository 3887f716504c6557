// Package provider implements the resources and data sources with Cypher, through the official driver.
//
// Each resource is one file with a model that creates, reads, updates and drops itself. resource.go adapts such a
// model to the plugin framework. All statements share one bookmark manager, so each sees the effects of those before.
package provider
