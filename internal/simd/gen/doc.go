// Command gen writes the assembly of package simd, and its declarations, into the current folder.
package main
