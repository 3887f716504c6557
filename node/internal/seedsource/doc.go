// Package seedsource opens the file or HTTP resource that a seedURI names, within what its user may reach.
package seedsource
