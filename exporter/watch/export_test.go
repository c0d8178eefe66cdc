package watch

import "github.com/evenkeel/evenkeel/collectors/analysis"

// Process does what a poll does after it has read the cluster.
func (w *Watcher) Process(reading analysis.Reading) {
	if w.analysis == nil {
		w.startAnalysis()
	}
	w.Handle(w.analyze(reading))
}
