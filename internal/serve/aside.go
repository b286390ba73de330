package serve

// Aside calls a function on a goroutine of its own, and returns what it does. Where it panics, so does Aside.
//
// It is for who waits for hours behind the call: the stack of a goroutine stays as large as its deepest call made it, and there are
// thousands of streams. One whose handler calls aside what goes deep waits on 4 KiB instead of 8.
func Aside(f func() error) error {
	var err error
	var panicked *panicAside
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if p := recover(); p != nil {
				panicked = &panicAside{p, stack()}
			}
		}()
		growStack(false)
		err = f()
	}()
	<-done
	if panicked != nil {
		panic(panicked)
	}
	return err
}

// panicAside is a panic of a function that was called aside.
type panicAside struct {
	value any
	stack string // of where it was
}
