//go:build cluster && verify

package acceptance

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// statusPages has the same page open in several tabs.
type statusPages struct {
	t     *testing.T
	url   string
	axe   string
	wide  *tab // with JavaScript
	phone *tab // with JavaScript, 360 pixels wide
	plain *tab // without JavaScript
	other *tab // for the other views
}

func openStatusPages(t *testing.T, url string) *statusPages {
	t.Helper()
	browser := startBrowser(t)
	return &statusPages{
		t: t, url: url, axe: axeScript(t),
		wide:  openTab(browser, t, "wide", url, 1400, true),
		phone: openTab(browser, t, "phone", url, 360, true),
		plain: openTab(browser, t, "without JavaScript", url, 1400, false),
		other: openTab(browser, t, "other views", url, 1400, true),
	}
}

// waitForText waits until all tabs have the wanted texts, and checks the layout and accessibility.
func (l *statusPages) waitForText(want ...string) {
	l.t.Helper()
	for _, b := range []*tab{l.wide, l.phone, l.plain} {
		b.waitForText(2*time.Minute, want...)
	}
	l.phone.checkWidth()
	for _, dark := range []bool{true, false} {
		l.wide.setDarkMode(dark)
		l.wide.checkAccessibility(l.axe)
	}
	l.phone.checkAccessibility(l.axe)
}

// checkViews opens the other views of a cluster and checks their layout and accessibility.
func (l *statusPages) checkViews(base string, views map[string]string) {
	l.t.Helper()
	for view, want := range views {
		l.other.name = view
		l.other.run(chromedp.Navigate(l.url + base + view))
		l.other.waitForText(time.Minute, want)
		l.other.checkWidth()
		for _, dark := range []bool{true, false} {
			l.other.setDarkMode(dark)
			l.other.checkAccessibility(l.axe)
		}
	}
}

// TestExporterPage_Updates checks that open status pages show failures and recovery without a reload.
func TestExporterPage_Updates(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := startBusyCluster(
		t,
		map[string]string{"auto.leader.rebalance.enable": "false", "min.insync.replicas": "2"},
		[][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}, {0, 2, 1}},
	)
	must(t, c.CreateTopic(ctx, "orders", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
	must(t, c.CreateTopic(ctx, "audit", [][]int32{{0}, {1}, {2}}))
	for _, topic := range []string{"orders", "audit"} {
		_, err := c.StartProducer(ctx, topic, 50)
		must(t, err)
	}
	_, err := c.StartConsumer(ctx, "shipping", "orders")
	must(t, err)
	file := tempFile(t, fmt.Sprintf(`clusters:
  - name: prod
    zookeeper: {servers: [%s]}
    poll: {interval: 1s, timeout: 1s}
    rebalance: {mode: auto, settle: 30s}
alerts: {evaluate: true}
`, c.ZooKeeperConnect()))
	p := start(t, "--config.file="+file)
	p.waitForMetrics("the group is followed", time.Minute, statusOf("readers", "ok"), statusOf("shipping", "ok"))
	l := openStatusPages(t, p.url+"/")

	l.waitForText("prod", "healthy", "No problems", "3 / 3", "/s", "readers")
	if n := evaluate[int](l.wide, "document.querySelectorAll('.tile .line[d^=M]').length"); n != 6 {
		t.Errorf("%d figures have a chart, want 6", n)
	}
	if n := strings.Count(evaluate[string](l.wide, "document.getElementById('brokers').innerText"), "no known obstacle"); n != 3 {
		t.Errorf("%d of 3 brokers can be restarted", n)
	}
	checkKeyboard(l.wide)
	checkSelection(l.wide)

	must(t, c.Broker(0).KillAndExpire(ctx))
	l.waitForText(
		"1 problem",
		"Broker 0 (",
		"is down",
		"2 / 3",
		"broker 0 is down",
		"1 partition is offline: audit-0",
		"would be below min ISR",
	)
	l.checkViews("clusters/prod/", map[string]string{
		"brokers/0":        "Out of sync on this broker",
		"brokers":          "connection refused",
		"brokers/1":        "Can it be restarted now?",
		"topics":           "at min ISR",
		"topics?q=nothing": "Nothing found",
		"topics/test":      "broker 0 is out of sync",
		"groups":           "readers",
		"groups/readers":   "Lag, last hour",
		"quorum":           "ZooKeeper servers",
		"history":          "KafkaOfflinePartitions",
		"elections":        "Highest imbalance",
		"../../runbooks/KafkaBrokerDown?cluster=prod": "is down",
	})
	l.other.run(chromedp.Navigate(p.url + "/clusters/prod/history"))
	must(t, c.Broker(0).Start(ctx))
	l.waitForText("Leadership is imbalanced", "instead of the preferred broker")
	l.other.waitForText(time.Minute, "resolved after ")
	l.waitForText("healthy", "No problems", "!Leadership is imbalanced")

	must(t, c.ZooKeeper(1).Kill())
	must(t, c.ZooKeeper(2).Kill())
	l.waitForText("ZooKeeper has no quorum", "unknown", "was 3 at ")
	l.phone.checkFirstScreen("critical")
	if text := evaluate[string](l.wide, "document.getElementById('brokers').innerText"); strings.Contains(text, "no known obstacle") {
		t.Errorf("brokers can be restarted although nothing is known about them:\n%s", text)
	}
	for _, b := range []*tab{l.wide, l.phone, l.plain, l.other} {
		b.checkConsole()
	}

	must(t, p.cmd.Process.Signal(syscall.SIGSTOP))
	l.wide.waitForText(time.Minute, "evenkeel has not responded since ", "stale")
	must(t, p.cmd.Process.Signal(syscall.SIGCONT))
	l.wide.waitForText(time.Minute, "ZooKeeper has no quorum", "!has not responded since")
}

// checkKeyboard moves the focus through the page and checks that it is visible.
func checkKeyboard(b *tab) {
	b.t.Helper()
	reached := map[string]bool{}
	for range 40 {
		b.run(chromedp.KeyEvent("\t"))
		name := evaluate[string](b, "document.activeElement.getAttribute('aria-label') || document.activeElement.innerText || ''")
		inPage := evaluate[bool](b, "document.activeElement !== document.body")
		if outline := evaluate[string](b, "getComputedStyle(document.activeElement).outlineStyle"); name != "" && inPage && outline == "none" {
			b.t.Errorf("the focus on %q is not visible", name)
		}
		reached[name] = true
	}
	for _, want := range []string{"Skip to content", "Topics", "all 3", "readers"} {
		if !reached[want] {
			b.t.Errorf("%q is not reached with the keyboard: %v", want, reached)
		}
	}
}

// testStatusPageOfSeveralClusters checks the overview of several clusters.
func testStatusPageOfSeveralClusters(t *testing.T, c *testbed.Cluster) {
	file := tempFile(t, fmt.Sprintf(`clusters:
  - name: here
    zookeeper: {servers: [%s]}
    poll: {interval: 1s, timeout: 1s}
  - name: away
    kafka: {brokers: [%s]}
    poll: {interval: 1s, timeout: 1s}
`, c.ZooKeeperConnect(), testbed.FreeAddress(t)))
	p := start(t, "--config.file="+file)
	l := openStatusPages(t, p.url+"/")
	l.waitForText("here", "healthy", "2 / 2", "away", "unknown", "evenkeel cannot reach any broker")
	l.wide.run(chromedp.Click(chromedp.CSS(`a[href="clusters/here"]`)))
	l.wide.waitForText(time.Minute, "No problems", "away")
	for _, b := range []*tab{l.wide, l.phone, l.plain} {
		b.checkConsole()
	}
}

// startBusyCluster starts three brokers with the given properties, a producer for topic "test",
// and a consumer of group "readers".
func startBusyCluster(t *testing.T, properties map[string]string, assignment [][]int32) *testbed.Cluster {
	t.Helper()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 3, Properties: properties})
	must(t, c.CreateTopic(ctx, "test", assignment))
	_, err := c.StartProducer(ctx, "test", 20)
	must(t, err)
	_, err = c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: "readers", Topics: []string{"test"}})
	must(t, err)
	return c
}

// checkSelection checks that the page marks a part that it does not update because its text is selected.
func checkSelection(b *tab) {
	b.t.Helper()
	awaitMarks := func(want int) {
		waitFor(b.t, "parts that are marked as outdated", time.Minute, func() error {
			if n := evaluate[int](b, "document.querySelectorAll('.paused').length"); n != want {
				return fmt.Errorf("got %d, want %d", n, want)
			}
			return nil
		})
	}
	evaluate[bool](b, "getSelection().selectAllChildren(document.getElementById('time')); true")
	awaitMarks(1)
	evaluate[bool](b, "getSelection().removeAllRanges(); true")
	awaitMarks(0)
}
