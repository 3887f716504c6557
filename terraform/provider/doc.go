// Command terraform-provider-graticule is the plugin with which Terraform and OpenTofu manage the databases, users
// and schema of a running cluster. It is a module of its own and imports nothing of the server.
package main
