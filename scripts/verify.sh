#!/bin/bash
# verify.sh [PART...]: runs what make test leaves out, and prints how long each part took. A part
# that has passed is not run again until a file changes, unless it is named. Logs are in bin/verify.
set -u
cd "$(dirname "$0")/.."
dir=bin/verify
mkdir -p "$dir"

offline="vulnerabilities rules months fleet lives demands model races fuzz deploy dashboards"
waiting="disks denials" # small brokers that mostly wait, for 10 to 25 minutes
clusters="kubernetes testbed stalls clients releases groups elections logins page exporter migration peers network probe risks advice runbooks timing alerts owners quiet faults"

# A part that needs no cluster may wait for CPU time until the last cluster has stopped.
timeout=3h

# tests PACKAGE REGEXP [FLAG...]: runs tests that have the build tag verify. TestEveryTestIsRun
# reads these lines.
tests() {
	package=$1 run=$2
	shift 2
	go run gotest.tools/gotestsum@v1.13.0 --format testname -- -tags 'cluster verify' -count 1 -timeout $timeout -parallel 4 -run "$run" "$@" "$package"
}

# linux FEATURE: skips a part on other systems.
linux() {
	[ "$(uname)" = Linux ] || { echo "needs Linux for $1"; return 77; }
}

# namespaces: skips a part where testbed.Isolate would skip its tests.
namespaces() {
	unshare --net --pid --mount-proc --kill-child sh -c 'ip link add br0 type bridge && ip link add type veth && nft add table inet testbed' ||
		{ echo "needs root on Linux, iproute2 and nftables for network namespaces"; return 77; }
}

part() {
	case $1 in
	vulnerabilities) ./scripts/vuln.sh ;;
	months) tests ./collectors/poll '^(TestMonths|TestMemoryOfManyGroups|TestUpgradeKeepsRhythms)$' ;;
	fleet) tests ./collectors/poll '^TestFleet$' ;;
	lives) go test -count 1 -timeout $timeout -v -run '^TestSeeds$' ./test/lives -seeds 1-1000 -limit 10m ;;
	rules) tests ./alerts '^Test(Promtool|RulesInPrometheus|CompatValues|AlertmanagerExamples|AlertmanagerMessages)$' ;;
	demands) tests ./test/lives '^TestDisabledAlerts$' ;;
	model) tests ./internal/rebalance '^Test(Model|Mutants)$' ;;
	races) go test -race -timeout $timeout ./... ;; # all packages and simulations, unlike make test
	fuzz) make fuzz ;;
	deploy) linux "unshare, dpkg and GNU tar" && go test -C deploy/test -count 1 -timeout $timeout ./... ;;
	kubernetes) ./deploy/test/apiserver.sh ;;
	dashboards) go test -C dashboards/generate -count 1 . ;;
	testbed) tests ./test/testbed '^Test(ExpireSession|Failure)$' ;;
	stalls) linux /proc && ./scripts/stall.sh go test -race -tags cluster -count 1 -timeout $timeout -parallel 3 ./test/acceptance ;;
	clients)
		tests ./internal/kafka '^Test(ElectLeadersOfReleases|GroupLockOfReleases|LogDirsOfReleases|KerberosWithRealKDC)$' -race &&
			tests ./internal/zookeeper 'OfReleases$|^TestObserverAndReadOnlyServer$' -race
		;;
	releases) tests ./test/acceptance 'OnReleases$|^TestBrokerRestartOnOldKRaft$|^TestRollingUpgrade' ;;
	groups) tests ./test/acceptance '^Test(FirstDay|OldConsumerStops|ListenerDies|GroupTypes|ConsumerGroupsAllReleases|TransactionsAllReleases|ConsumerGroupsDuringOutageAllReleases|ConsumerGroupsDuringOutage|Transactions)$' ;;
	disks) tests ./test/acceptance '^Test(DiskFills|OtherFileFillsDisk)$' ;;
	denials) tests ./test/acceptance '^TestAuthorizerLog$' ;;
	elections) tests ./test/acceptance '^Test(ElectionInterruptions|SuspendedInstance|ReplacedPod|ManualElection|AutoLeaderRebalance|SeveralInstances|RepeatedRestarts|CrashLoop|InternalTopicsAreElectedLast|KilledEvenkeel|DownForADay|ForgottenReplica|LockNotWritable|ElectionZnodeNotWritable|ElectionWithFailedDisk|ReorderedReplicas|ElectionWithRefusedConnections|ElectionWithFillingDisk|FailedElectionEnds)$' ;;
	batches) tests ./test/acceptance '^TestElectionBatchSizes$' -parallel 1 ;; # measures for 20 minutes, so only on request
	logins)
		tests ./internal/keystore '^TestFilesOf(Keytool|CertManager)$' &&
			tests ./test/acceptance '^Test(CommandConfig|KerberosAuthentication|ListenersFromZooKeeper|ZooKeeperSASL)$'
		;;
	page) tests ./test/acceptance '^Test(StatusPageUpdates|StatusPageFilters|StatusPageOfSeveralClusters|Dashboards)$' ;;
	exporter) tests ./test/acceptance '^Test(FrozenBroker|StartBeforeCluster|UnresolvableAdvertisedListener|BootstrapServersOnly|KRaftControllerOutage|ControllerResigns|RestartCheck|RestartEvidence|RollingRestart|EligibleLeaders|PollingDoesNotAffectClients|PollingWithoutZooKeeper|Sharding|ZooKeeperLoadBalancer|ZooKeeperLoadBalancerFailures)$' ;;
	migration) tests ./test/acceptance '^TestKRaftMigration' -parallel 1 ;;
	risks) tests ./test/acceptance '^TestRisk(Predictions|Commands|Page)$' ;;
	advice) tests ./test/acceptance '^Test(Advice|IgnoredReassignment|WrongAdvertisedAddress|TransactionHoldsOffsets)$' ;;
	runbooks) tests ./test/acceptance '^Test(RunbookCommands|ReplacedController)$' ;;
	network) namespaces && tests ./test/acceptance '^TestNetwork$' ;;
	probe) tests ./test/acceptance '^TestProbe' ;;
	timing) tests ./test/acceptance '^Test(ExpectedLoss|EventLatency|EventLatencyKRaft|LagUnderLoad)$' -parallel 1 ;;
	peers) tests ./test/acceptance '^TestFaultyPeers$' && tests ./test/fieldcases '^TestPeakMemory$' ;;
	alerts) tests ./test/acceptance '^Test(AlertScenarios|Notifications)$' -parallel 1 ;;
	owners) tests ./test/acceptance '^Test(Owners|Recipes)$' ;;
	quiet) tests ./test/acceptance '^TestQuiet' -parallel 2 ;;
	faults) tests ./test/acceptance '^TestFaults$' ;;
	*)
		echo "verify.sh: no part $1; there are: $offline $waiting $clusters" >&2
		return 2
		;;
	esac
}

tree=$(git rev-parse HEAD; git diff HEAD | cksum)
passed() { [ "$(cat "$dir/$1.passed" 2>/dev/null)" = "$tree" ]; }

run() {
	for name; do
		began=$(date +%s)
		rm -f "$dir/$name.passed" "$dir/$name.skipped"
		part "$name" >"$dir/$name.log" 2>&1
		case $? in
		0)
			echo "$name: passed in $(($(date +%s) - began)) s"
			echo "$tree" >"$dir/$name.passed"
			;;
		77)
			echo "$name: skipped: $(tail -n 1 "$dir/$name.log")"
			touch "$dir/$name.skipped"
			;;
		*)
			echo "$name: failed after $(($(date +%s) - began)) s, see $dir/$name.log"
			grep -E '^ *--- FAIL' "$dir/$name.log" | head -n 20
			grep -E '^verify.sh: |^seed [0-9]+ fails|_test\.go:[0-9]+: |^panic: |DATA RACE' "$dir/$name.log" | cut -c 1-300 | head -n 20
			;;
		esac
	done
}

remaining() {
	for name; do
		passed "$name" || echo "$name"
	done
}

# On a busy machine, a download would use up the time in which a test's cluster has to start.
go run ./test/testbed/cmd fetch >/dev/null || exit

if [ $# = 0 ]; then
	# What needs no cluster uses the CPU time that clusters leave. Bash 3.2 has no BASHPID.
	(sh -c 'renice -n 19 -p $PPID' >/dev/null; run $(remaining $offline)) &
	run $(remaining $waiting) &
	run $(remaining $clusters)
	wait
	set -- $offline $waiting $clusters
else
	run "$@"
fi
failed=""
skipped=""
for name in $(remaining "$@"); do
	if [ -e "$dir/$name.skipped" ]; then
		skipped="$skipped $name"
	else
		failed="$failed $name"
	fi
done
[ -z "$skipped" ] || echo "skipped:$skipped"
[ -z "$failed" ] || { echo "failed:$failed"; exit 1; }
echo "all parts that ran have passed"
