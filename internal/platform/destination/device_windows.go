package destination

// device is always unknown on Windows, where no directory can be created on an absent drive.
func device(string) (number uint64, known bool) { return 0, false }

func place(string) string { return "" }
