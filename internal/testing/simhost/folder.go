package simhost

import "syscall"

// MemoryFolder returns a folder where a sync costs nothing, or "" for the usual one.
func MemoryFolder() string {
	var fs syscall.Statfs_t
	if syscall.Statfs("/dev/shm", &fs) == nil && fs.Bavail*uint64(fs.Bsize) > 1<<30 {
		return "/dev/shm"
	}
	return ""
}
