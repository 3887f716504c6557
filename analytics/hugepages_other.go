//go:build !linux

package analytics

func adviseHugePages([]byte) {}
