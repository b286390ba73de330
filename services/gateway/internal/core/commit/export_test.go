package commit

// Queued returns the number of callers in Write.
func (c *FencedWriter) Queued() int { return len(c.waiting) }
