//go:build cluster && verify

package acceptance

import (
	"net/url"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestExporterPage_ShowsNothingOldAsCurrent follows a cluster on a phone, from healthy until all servers are dead.
func TestExporterPage_ShowsNothingOldAsCurrent(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", ZooKeepers: 1, Brokers: 3})
	must(t, c.CreateTopic(ctx, "orders", [][]int32{{0, 1, 2}}))
	must(t, c.CreateTopic(ctx, "archive", [][]int32{{0}}))
	must(t, c.ProduceBytes(ctx, "archive", 0, 5e6))
	must(t, c.CommitOffset(ctx, "billing", "orders", 0, 0))
	flags := pollFlags("--kafka.brokers=" + strings.Join(c.Bootstrap(), ","))
	p := start(t, flags...)
	p.waitForMetrics("the group is followed", time.Minute, statusOf("billing", "ok"))
	b := openTab(startBrowser(t), t, "phone", p.url+"/", 360, true)
	name := url.PathEscape(p.onlyCluster().Name)
	visit := func(path string, want ...string) {
		t.Helper()
		b.name = path
		b.run(chromedp.Navigate(p.url + "/clusters/" + name + path))
		b.waitForText(time.Minute, want...)
		b.checkWidth()
	}
	visit("", "no known obstacle", "evenkeel check --restart")
	checkLostConnection(b, p)

	// The cached value would last for five minutes.
	must(t, c.SetTopicConfig(ctx, "orders", "min.insync.replicas", "3"))
	must(t, c.StartReassignment(ctx, "archive", 0, []int32{1}, 1e3))
	visit("", "A reassignment is copying", "!not checked")
	must(t, c.Broker(2).KillAndExpire(ctx))
	visit("/topics/orders", "below min ISR", "billing")

	must(t, c.Broker(0).Kill())
	must(t, c.Broker(1).Kill())
	// ZooKeeper would still show the partitions and the reassignment.
	must(t, c.ZooKeepers()[0].Kill())
	visit("", "Last known values", "Risks unknown", "!No lasting risks found")
	const move = `[...document.querySelectorAll('#problems li')].find((e) => e.innerText.includes('A reassignment is copying')).innerText`
	if text := evaluate[string](b, move); !strings.Contains(text, "not checked in the last poll") {
		t.Errorf("the reassignment is shown as current: %s", text)
	}
	for _, path := range []string{"", "/brokers", "/topics", "/topics/orders", "/groups", "/groups/billing", "/risks", "/quorum"} {
		visit(path, "evenkeel")
		if green := evaluate[string](b, greenTexts); green != "" {
			t.Errorf("%s: green although no broker runs: %s", path, green)
		}
	}

	p.stop()
	p = start(t, flags...)
	for _, path := range []string{"/brokers", "/brokers/2", "/topics", "/topics/orders", "/groups", "/groups/billing"} {
		visit(path, "Unknown: ", "!first poll", "!Nothing found", "!There is no")
	}
}

// greenTexts returns the states in the colour of a healthy one, except those of ZooKeeper servers.
const greenTexts = `(() => {
	const sample = document.body.appendChild(Object.assign(document.createElement('i'), {className: 'good'}));
	const isGreen = (e) => getComputedStyle(e).color === getComputedStyle(sample).color;
	return [...document.querySelectorAll('main .good')].filter((e) => isGreen(e) && !e.closest('#ensemble')).map((e) => e.textContent).join();
})()`

// checkLostConnection checks that an open page withdraws its status while evenkeel is frozen, even if it is scrolled.
func checkLostConnection(b *tab, p *program) {
	b.t.Helper()
	const header = `document.getElementById('health').className + ': ' + document.getElementById('health').textContent`
	if evaluate[float64](b, "scrollTo(0, document.body.scrollHeight); scrollY") == 0 {
		b.t.Fatal("the page is too short to scroll")
	}
	must(b.t, p.cmd.Process.Signal(syscall.SIGSTOP))
	b.waitForText(time.Minute, "Status unknown: evenkeel has not responded")
	if got := evaluate[string](b, header); got != "health unknown: unknown" {
		b.t.Errorf("the header is %q", got)
	}
	if got := evaluate[string](b, "document.title"); !strings.HasPrefix(got, "unknown") {
		b.t.Errorf("the title is %q", got)
	}
	if top := evaluate[float64](b, "document.getElementById('connection').getBoundingClientRect().top"); top < 0 {
		b.t.Errorf("the notice is %.0f pixels above the screen", -top)
	}
	must(b.t, p.cmd.Process.Signal(syscall.SIGCONT))
	b.waitForText(time.Minute, "!Status unknown")
	if got := evaluate[string](b, header); strings.Contains(got, "unknown") {
		b.t.Errorf("the header is still %q", got)
	}
}
