package replication

import (
	"testing"

	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestHiddenThrottle(t *testing.T) {
	for name, c := range map[string]struct {
		hasSettings bool
		stuck       int32
		steps       int
	}{
		"the stuck broker is missing in a denied topic": {stuck: 2, steps: 1},
		"another broker is missing there":               {stuck: 1},
		"the configs are known":                         {stuck: 2, hasSettings: true},
	} {
		topic := clustertest.Topic("t", clustertest.Part(0, []int32{0, 1, 2}, 0, []int32{0, 1}))
		topic.HasSettings = c.hasSettings
		d := &detect.Detector{Metadata: clustertest.Metadata(topic)}
		clustertest.Equal(t, name, len(checkHiddenThrottle(d, []int32{c.stuck}).Steps), c.steps)
	}
}
