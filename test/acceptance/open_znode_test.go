//go:build cluster && verify

package acceptance

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/test/testbed"
	"github.com/evenkeel/evenkeel/test/util/snapshottest"
)

// TestCollectorsLogins_OpenZnode runs evenkeel without a login on a cluster with zookeeper.set.acl=true, and then
// follows its advice.
func TestCollectorsLogins_OpenZnode(t *testing.T) {
	t.Parallel()
	const login = ", sasl: {mechanism: DIGEST-MD5, username: alice, password: right}"
	const advice = "ZooKeeper login"
	unshared := []int{3}
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "3.9.2", Brokers: 2, ZooKeepers: 1, ZooKeeperSASL: "DIGEST-MD5",
		Users: map[string]string{"kafka": "right", "alice": "right"},
	})
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0, 1}}))
	// Each configuration has its own state file. A command that finds no instance there connects to the cluster itself.
	configure := func(file, login string) string {
		state := filepath.Join(filepath.Dir(file), "s")
		writeConfig(t, file, fmt.Sprintf("{state_file: %q, clusters: [{name: c, poll: {interval: 500ms, timeout: %s}, zookeeper: {servers: [%s]%s}}]}",
			state, pollTimeout, c.ZooKeeperConnect(), login))
		return file
	}
	newConfig := func(login string) string { return configure(filepath.Join(t.TempDir(), "evenkeel.yml"), login) }
	own := newConfig("")
	anonymous := newConfig("")
	p := start(t, "--config.file="+own)
	p.waitForMetrics("the cluster", time.Minute, "kafka_brokers 2", partitionSample("kafka_topic_partition_in_sync_replica", 0, 2))
	awaitState := func(what string, isPaused, hasAdvice bool, maintenance int) {
		t.Helper()
		// This command makes the instance read the znode, and poll.
		_, _, _ = run(t, "check", "--restart=1", "--config.file="+own)
		p.waitFor(what, time.Minute, func() error {
			page, err := p.get("/clusters/c")
			got := fmt.Sprint(p.elections().Clusters[0].Paused != nil, strings.Contains(page, advice), len(p.status().Maintenance))
			if want := fmt.Sprint(isPaused, hasAdvice, maintenance); got != want {
				err = errors.Join(err, fmt.Errorf("paused, advice and maintenance are %s, want %s", got, want))
			}
			return err
		})
	}
	awaitState("no znode, no note", false, false, 0)

	snapshottest.Contains(t, expectExit(t, exitYes, own, "pause"), advice)
	snapshottest.Contains(t, expectExit(t, unshared, anonymous, "resume"), advice)
	expectExit(t, exitYes, own, "check", "--restart=0")
	expectExit(t, unshared, anonymous, "maintenance", "1", "--for=7d", "--force")
	expectExit(t, exitNo, own, "check", "--restart=0")
	awaitState("the anonymous commands lift and mute nothing", true, true, 0)
	expectExit(t, exitYes, own, "maintenance", "0", "--for=1h", "--force")
	awaitState("its own maintenance counts", true, true, 1)
	expectExit(t, exitYes, own, "maintenance", "0", "--for=0s")

	sharing := newConfig("")
	second := start(t, "--config.file="+sharing, "--state.share")
	second.waitForMetrics("the cluster", time.Minute, "kafka_brokers 2")
	snapshottest.Contains(t, expectExit(t, unshared, sharing, "exclude", "1", "--for=1h"), "not shared", advice)
	second.stop()

	configure(own, login)
	p.restart()
	p.waitFor("the znodes are protected", time.Minute, func() error {
		for _, path := range []string{"/evenkeel", "/evenkeel/state"} {
			acl, _, err := c.ZK().GetACL(c.Path(path))
			if err != nil || len(acl) != 2 || acl[0].ID != "alice" || acl[1].Perms != zk.PermRead {
				return errors.Join(fmt.Errorf("%s has the ACL %v", path, acl), err)
			}
		}
		return nil
	})
	awaitState("the pause holds, and the anonymous maintenance still mutes nothing", true, false, 0)
	snapshottest.Contains(t, expectExit(t, exitFailed, anonymous, "resume"), advice)
	other := newConfig(login)
	expectExit(t, exitYes, other, "resume")
	expectExit(t, exitYes, other, "maintenance", "1", "--for=1h", "--force")
	awaitState("commands with the login are shared", false, false, 1)
}
