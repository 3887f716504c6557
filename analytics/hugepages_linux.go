package analytics

import "syscall"

// adviseHugePages takes whole huge pages that hold only zeros. The memory is the same to its user if the kernel refuses.
func adviseHugePages(zeros []byte) {
	if syscall.Madvise(zeros, syscall.MADV_HUGEPAGE) == nil {
		_ = syscall.Madvise(zeros, syscall.MADV_DONTNEED) // small pages that are there already would stay
	}
}
