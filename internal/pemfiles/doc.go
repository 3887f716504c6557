// Package pemfiles reads trusted certificates from one PEM file or, as Neo4j's SSL policies keep them, from a folder.
package pemfiles
