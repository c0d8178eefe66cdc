package recent

// New returns an empty history.
func New() *History { return &History{} }
