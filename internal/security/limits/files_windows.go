package limits

// openFiles returns how many files this process may have open: Windows sets no bound that a process comes to.
func openFiles() uint64 { return 1 << 24 }
