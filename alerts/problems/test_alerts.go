package problems

import (
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// DiagnoseTest returns the texts of a test alert. The address of the status page may be empty.
func DiagnoseTest(t *cluster.AlertTest, clusterName, externalURL string) Diagnosis {
	const step = "Tell the sender that the test has arrived."
	d := Diagnosis{
		Problem:   Summary(t.State(), clusterName),
		Reason:    "this is only a test, sent with evenkeel test-alert. It ends by " + humanize.InUTC(t.End),
		Action:    step,
		FirstStep: step,
	}
	d.addLinks(externalURL, clusterName, t.Alert, cluster.ProblemKey{})
	return d
}
