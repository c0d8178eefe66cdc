//go:build simulation || race

// Package pictures plays the morning that the pictures in the documentation show, on simulated clusters that the real
// evenkeel watches. It is a test because only tests have a fake clock. dashboards/preview draws what it records.
// TestSignals checks the panels with a smaller recording.
package pictures

import (
	"flag"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
)

var output = flag.String("output", "", "directory for the metrics, the status pages and the list of pictures")

func TestRecord(t *testing.T) {
	if *output == "" {
		t.Skip("make pictures runs this")
	}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2026, 1, 2, 7, 40, 0, 0, time.UTC)))
		prod := newSite("prod", "4.4", 9, "checkout", "catalog", "users", "search", "billing", "stock")
		prod.addLeftovers("checkout-events-indexer")
		payments := newSite("payments", "3.9", 3, "cards", "refunds")
		logs := newSite("logs", "4.4", 60, "access")
		prod.addRisks()

		r := newRecorder(t, *output, prod, payments, logs)
		page := r.watch(prod, config.Shard{}, "alerts: {evaluate: true}")
		// A second instance must not double anything.
		first := r.watch(payments, config.Shard{}, "")
		second := r.watch(payments, config.Shard{}, "")
		r.watch(logs, config.Shard{}, "")

		r.runUntil("08:20")
		prod.change(func() { prod.Stop(prod.Brokers[7]) })
		r.runUntil("08:23")
		prod.change(func() { prod.Start(prod.Brokers[7]) })
		r.runUntil("08:42")
		r.savePage("risks", page, "/clusters/prod/risks")
		r.addDashboard("cluster", "healthy", prod)
		r.addDashboard("groups", "healthy", prod)

		prod.change(func() { prod.Groups["stock-audit-indexer"].Run(3, 0) })
		r.announce(first, payments, 1)
		r.announce(second, payments, 1)
		payments.change(func() { payments.Stop(payments.Brokers[1]) })
		payments.change(func() { payments.Groups["cards-changes-sink"].Run(0, 0) })
		r.runUntil("08:50")
		r.addDashboard("cluster", "maintenance", payments)
		payments.change(func() { payments.Start(payments.Brokers[1]) })
		payments.change(func() { payments.Groups["cards-changes-sink"].Run(3, 1000) })
		r.runUntil("09:01")
		prod.change(func() { prod.Kill(prod.Brokers[4]) })
		r.runUntil("09:04")
		payments.change(func() { payments.StopVoter(payments.ZooKeeper.Voters[0]) })
		logs.change(logs.loseZone)
		r.runUntil("09:13")
		r.savePage("lost", page, "/clusters/prod")
		r.addDashboard("overview", "broker-down", prod)
		r.addDashboard("cluster", "broker-down", prod)
		r.addDashboard("cluster", "zone-down", logs)
		r.addDashboard("topics", "broker-down", prod)
		r.addDashboard("groups", "stalled", prod)
		r.addDashboard("controllers", "zookeeper-down", payments)
		r.addDashboard("controllers", "kraft", prod)
		r.finish()
	})
}
