package problems

import (
	"errors"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func (d *detector) checkController() {
	err := d.snapshot.Outcomes[cluster.SourceRegistry].Err
	switch c, ok := d.snapshot.Controller.Get(); {
	case !ok && errors.Is(err, cluster.ErrNoController): // perhaps evenkeel's request failed, not the controller
		d.add(cluster.Problem{
			Key: keyController, Alert: "KafkaStatusUnknown", Visibility: true,
			Text:    "evenkeel cannot confirm that a controller is active",
			Effects: []cluster.Effect{{Text: "leaders and ISRs are unknown"}},
			Action:  "Check that a majority of the controllers is running, and that the brokers respond in time.",
		}).setCause("unconfirmed", err)
	case !ok:
		d.unchecked.add(keyController)
	case c.Exists || d.ensembleDown: // without a quorum there can be no controller
	default:
		d.addFinding(finding{tolerated: failoverPeriod, Problem: cluster.Problem{
			Key: keyController, Alert: "KafkaNoController",
			Text:    "The cluster has no active controller",
			Effects: []cluster.Effect{{Text: "no partition gets a new leader, and topics cannot be changed"}},
			Action:  "Check that a majority of the controllers is running, and their logs.",
		}})
	}
}
