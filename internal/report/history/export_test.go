package history

// New returns an empty history.
func New() *History { return &History{} }
