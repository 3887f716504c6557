// Package safeurl renders URLs for errors and logs, without the parts that can carry credentials.
package safeurl
