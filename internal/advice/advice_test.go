package advice_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

var (
	look    = advice.Do("look", "Look.")
	wipe    = advice.Do("wipe", "Wipe.").Run(advice.Shell("wipe", "all"))
	loss    = advice.DataLoss("loss", "It is lost.")
	careful = advice.Warn("careful", "Be careful.")
)

func TestOrder(t *testing.T) {
	for want, a := range map[string]advice.Advice{
		"Look.\nWipe.\nWarning: It is lost.\nRun: wipe all\nWarning: Be careful.": advice.Join(careful, look, wipe, loss),
		"Look.\nWarning: It is lost.\nWipe.\nRun: wipe all":                       advice.Join(loss, look, wipe, loss, look),
		"Wipe.\nWarning: It is lost.\nRun: wipe all\nLook.":                       advice.Join(advice.Join(wipe, loss), look),
		"Look.\nWarning: It is lost.\nWarning: Be careful.":                       advice.Join(look, wipe, loss, careful).Brief(),
		"Wipe.\nWarning: It is lost.":                                             advice.Join(wipe, loss).Brief(),
		"Warning: It is lost.":                                                    loss,
	} {
		clustertest.Equal(t, "text", a.Flat().String(), want)
	}
}

func TestSharedAdviceDoesNotChange(t *testing.T) {
	shared := advice.Join(look, wipe, advice.Do("third", "Third."))
	first := shared
	first.Add(advice.Do("a", "A."))
	second := shared
	second.Add(advice.Do("b", "B."))
	clustertest.Equal(t, "first", first.Steps.Text(), "Look.\nWipe.\nThird.\nA.")
}

func TestClientConfigIsExplainedOnce(t *testing.T) {
	command := advice.Tools{IsSecured: true}.Kafka("tool")
	a := advice.Join(look.Run(command), wipe.Run(command))
	clustertest.Equal(t, "steps", len(a.Steps), 3)
	clustertest.Equal(t, "first action", a.Brief().Steps.String(), "Look.")
}

func TestStoredText(t *testing.T) {
	clustertest.Equal(t, "an action", advice.FromText("Look.", nil).Flat().String(), "Look.")
	ofRelease030 := advice.Steps{
		{Text: "Put the TLS and login settings of an administrator into admin.properties, for Kafka's tools."},
		{Text: "Check.", Command: "tool --command-config admin.properties"},
	}
	clustertest.Equal(t, "first action", advice.FromText("", ofRelease030).Brief().Steps.String(), "Check.")
}
