//go:build !linux

package destination

func volume(string) string { return "" }
